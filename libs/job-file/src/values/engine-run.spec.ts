import { engineRunIn } from './engine-run.js';

describe('a job that starts a container by itself', () => {
  it.each([
    ['docker run --rm alpine', 'docker'],
    ['/usr/bin/podman run alpine', 'podman'],
    ['sudo -u build docker run alpine', 'docker'],
    ['cd /srv && A=1 timeout 5m podman container run alpine', 'podman'],
    ['docker --context prod -D run alpine', 'docker'],
    ['docker compose -f a.yaml run --rm web', 'docker'],
    ['echo start; id=$(docker run -d alpine)', 'docker'],
    ['echo "$(podman run alpine date)"', 'podman'],
    ['# build\nif true; then\n  docker \\\n    run alpine\nfi', 'docker'],
    ['subprocess.run(["docker", "run", "alpine"])', 'docker'],
  ])('is recognised in %j', (line, engine) => {
    const tasks = [
      { command: '', script: line },
      { command: 'sh', args: ['-c', line] },
    ];
    expect(tasks.map(engineRunIn)).toEqual([`${engine} run`, `${engine} run`]);
  });

  it('is recognised in a list of words', () => {
    expect(engineRunIn({ command: 'sudo', args: ['podman', 'run', 'alpine'] })).toBe('podman run');
  });

  it.each([
    'docker build -t run .',
    'docker exec web npm run build',
    'docker ps | grep run',
    'echo "use docker run"',
    'make # not docker run',
    './notdocker run',
    'podman\nrun',
  ])('is not %j', (script) => {
    expect(engineRunIn({ command: '', script })).toBeUndefined();
  });
});
