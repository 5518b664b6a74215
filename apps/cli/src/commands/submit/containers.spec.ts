import { useCli } from '../../testing/cli-bench.spec-support.js';

const cli = useCli();

describe('the flags for containers', () => {
  it('set the fields of the command', async () => {
    const flags = ['--image', 'a', '--pull', 'never', '--network', 'host', '--mount', '/a:/b:ro', '--mount', '/c:/d'];
    expect(await cli.run('submit', ...flags, '--', 'ls')).toBe(0);
    const mounts = [
      { source: '/a', target: '/b', readOnly: true },
      { source: '/c', target: '/d', readOnly: false },
    ];
    expect(cli.cluster.submitted).toMatchObject([
      { exec: { command: 'ls', image: 'a', pull: 'PULL_POLICY_NEVER', network: 'CONTAINER_NETWORK_HOST', mounts } },
    ]);
  });

  it.each([
    [[], []],
    [
      ['--keep-entrypoint', '--', 'conf.yaml', '-v'],
      ['conf.yaml', '-v'],
    ],
    [['--keep-entrypoint', '--', '/tmp'], ['/tmp']],
  ])("run the image's entrypoint with %j", async (words, args) => {
    expect(await cli.run('submit', '--image', 'a', ...words)).toBe(0);
    expect(cli.cluster.submitted).toMatchObject([{ exec: { command: '', args, image: 'a' } }]);
  });

  it.each([
    [['--image', '', '--', 'ls'], '--image must be the name of an image'],
    [['--image', 'a', '--', ''], 'the command is missing'],
    [['--pull', 'always', '--', 'ls'], '--pull is for containers'],
    [['--keep-entrypoint', '--', 'ls'], '--keep-entrypoint is for containers'],
    [['--image', 'a', '--mount', 'data:/data'], 'with absolute paths'],
    [['--image', 'a', '--http', 'http://a.example'], '--image is for commands'],
    [['--network', 'none', '--handler', 'h'], '--network is for commands'],
  ])('are refused in %j', async (words, message) => {
    expect(await cli.run('submit', ...words)).toBe(2);
    expect(cli.io.stderr.text).toContain(message);
    expect(cli.cluster.submitted).toEqual([]);
  });
});

it.each([[['--', 'podman', 'run', 'a']], [['--on-failure', 'podman run a', '--', 'ls']]])(
  'submit %j is accepted, with a notice that points to image:',
  async (words) => {
    expect(await cli.run('submit', ...words)).toBe(0);
    expect(cli.io.stderr.text).toMatch(/calls podman run, .*image:/);
  },
);
