import { LocalCluster, mountMissing, SmallDisk, until } from '../index.js';
import { FOLLOWED } from '../harness/pages.js';
import { appMain, ownEnv } from '../harness/processes.js';
import { SnippetRun, type Arrange } from '../harness/snippets.js';

const DISK_MIB = 512;
const noMount = mountMissing();
if (noMount !== undefined) process.stderr.write(`skipped: a full disk of the troubleshooting page: ${noMount}\n`);

/**
 * Causes each problem of the troubleshooting page for real, runs the page's command, and compares the output with the
 * page.
 */
describe('the troubleshooting page (3 coordinators, 2 agents)', () => {
  let cluster: LocalCluster;
  let disk: SmallDisk | undefined;
  let run: SnippetRun;

  beforeAll(async () => {
    cluster = await LocalCluster.create({ coordinators: 3, agents: 2 });
    if (noMount === undefined) disk = SmallDisk.mount(cluster.dataOf('c3'), DISK_MIB);
    await cluster.startAll();
    const synod = `${process.execPath} ${JSON.stringify(appMain('cli'))}`;
    run = new SnippetRun({
      directory: cluster.directory,
      env: { ...ownEnv(), SYNOD_ADDRESS: cluster.addresses.join(',') },
      prelude: `synod() { ${synod} "$@"; }`,
    });
  });

  afterAll(async () => {
    await run.close();
    const running = [...cluster.processes.values()].filter(({ isRunning }) => isRunning);
    await Promise.all(running.map((process) => process.end('SIGKILL')));
    disk?.unmount();
    await cluster.stop();
  });

  const untilHealthSummary = async (wanted: RegExp) => {
    await until(`the health summary ${String(wanted)}`, async () =>
      wanted.test((await cluster.status()).verdict) ? true : undefined,
    );
    return {};
  };
  const submitted = async (spec: Parameters<LocalCluster['client']['submit']>[0]) => {
    const { jobId } = await cluster.client.submit(spec);
    return { ID: jobId };
  };

  const problems: Readonly<Record<string, Arrange>> = {
    Troubleshooting: () => untilHealthSummary(/^all well/),
    'A job waits': async () => {
      await cluster.client.queues.pause('mail', { reason: 'server moves' });
      await submitted({ exec: { command: 'true' }, queue: 'mail' });
      const { ID } = await submitted({ exec: { command: 'true' }, queue: 'mail' });
      // The explanation also names workers whose heartbeats are late, as they can be while a busy machine starts them.
      await until('the pause to be the only reason', async () =>
        (await cluster.client.explain(ID)).hindrances.length === 1 ? true : undefined,
      );
      return { ID };
    },
    'A job failed': async () => {
      const script = 'echo "tar: /srv/data: No such file" >&2; exit 1';
      const { ID } = await submitted({ exec: { command: 'sh', args: ['-c', script] } });
      await cluster.client.wait(ID);
      return { ID };
    },
    'A schedule did not run': async () => {
      await cluster.cli(['schedule', 'create', 'nightly', '--every', '1s', '--', 'sleep', '600']);
      await until('a time to be skipped', async () => {
        const { stdout } = await cluster.cli(['schedule', 'ledger', 'nightly']);
        return stdout.includes('skipped') ? true : undefined;
      });
      await cluster.client.schedules.pause('nightly');
      for await (const { jobId } of cluster.client.list({ states: ['running'] })) await cluster.client.cancel(jobId);
      return {};
    },
    'A worker is gone': async () => {
      await cluster.process('w1').end('SIGKILL');
      return untilHealthSummary(/^w1 lost \d+ s ago/);
    },
    'A disk is full': async () => {
      if (disk === undefined) return {};
      disk.leaveFree(1_000_000);
      // Accept either message. If a write hits the full disk before c3 notices that it is full, c3 exits and is
      // reported as unreachable.
      return untilHealthSummary(/^disk of c3 is full|^c3 can't be reached/);
    },
    'No leader': async () => {
      // Stop the agent first, while there is still a leader to record its shutdown.
      await cluster.process('w2').end('SIGTERM');
      const others = ['c2', 'c3'].map((id) => cluster.process(id)).filter(({ isRunning }) => isRunning);
      await Promise.all(others.map((process) => process.end('SIGKILL')));
      return untilHealthSummary(/^no leader: c2, c3/);
    },
  };

  it('can be followed', async () => {
    const [page] = FOLLOWED['manual/troubleshooting.release.spec.ts'];
    expect(await run.follow(page, problems)).toBe(Object.keys(problems).length + 1);
  });
});
