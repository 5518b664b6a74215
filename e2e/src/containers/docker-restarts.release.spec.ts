import { DockerJobs, type HeldJob } from '../harness/docker-jobs.js';
import { dockerMissing, type TestDocker } from '../harness/docker.js';
import { until } from '../index.js';

const missing = dockerMissing();
if (missing !== undefined) process.stderr.write(`skipped: many restarts of Docker: ${missing}\n`);

const stopDockerd = (docker: TestDocker) => docker.dockerd.end('SIGTERM');
const killDockerd = (docker: TestDocker) => docker.dockerd.end('SIGKILL');
const killBoth = (docker: TestDocker) => Promise.all([killDockerd(docker), docker.containerd.end('SIGKILL')]);
/** Most restarts are the graceful ones of an upgrade. */
const WAYS = [stopDockerd, killDockerd, stopDockerd, killBoth, stopDockerd] as const;

(missing === undefined ? describe : describe.skip).each([
  ['a held socket', 10, { holdsSocket: true }],
  ['live-restore', 2, { settings: { 'live-restore': true } }],
])('a Docker Engine with %s', (setup, restarts, options) => {
  let jobs: DockerJobs;

  beforeAll(async () => {
    jobs = await DockerJobs.start(options);
  });

  afterAll(() => jobs.stop());

  /** A job that needs no time, so that a restart meets it while it is created, started or removed. */
  async function submitShort(): Promise<HeldJob> {
    const job = await jobs.submit();
    job.finish();
    return job;
  }

  const untilLost = ({ jobId }: HeldJob) =>
    until('the loss', async () => (await jobs.cluster.client.get(jobId)).attempts[0]?.state === 'lost' || undefined);

  it(`in ${restarts} restarts, no job succeeds half done or fails for good`, async () => {
    const all: HeldJob[] = [];
    for (let restart = 0; restart < restarts; restart++) {
      const running = await jobs.runEachKind();
      const first = await submitShort();
      await until('a short job to start', () => first.hasStarted || undefined);
      all.push(...running, first, await submitShort());
      await WAYS[restart % WAYS.length]?.(jobs.docker);
      await jobs.docker.startDaemons();
      await Promise.all(running.map(untilLost));
      for (const job of running) job.finish();
    }

    const ends = await Promise.all(all.map((job) => jobs.endOf(job)));
    for (const end of ends) {
      expect(end).toMatchObject({
        state: 'succeeded',
        completed: expect.arrayContaining([end.attempts.length]) as unknown,
      });
    }
    const lost = ends.flatMap(({ attempts }) => attempts).filter((state) => state === 'lost').length;
    const twice = ends.filter(({ completed }) => completed.length > 1).length;
    process.stderr.write(`${setup}: ${ends.length} jobs succeeded, ${lost} attempts lost, ${twice} completed twice\n`);
  }, 600_000);

  it('a job runs on while containerd alone is killed and started again', async () => {
    const job = await jobs.run();
    await jobs.docker.containerd.end('SIGKILL');
    await jobs.docker.startDaemons();
    // This returns when dockerd has connected to the new containerd.
    const probe = await submitShort();
    await jobs.endOf(probe);
    job.finish();
    expect(await jobs.endOf(job)).toEqual({ state: 'succeeded', attempts: ['succeeded'], completed: [1] });
  });
});
