import { SynodClient, SynodClientError } from '@synod/client';
import { FlushFault, LocalCluster, mountMissing, SmallDisk, straceMissing, until, untilPasses } from '../index.js';
import { LoadUnderTest, NO_VIOLATIONS } from '../harness/load-under-test.js';

const MIB = 1024 * 1024;
/**
 * The size of the small test disk. At this size, a coordinator gives up leadership below 10 % free space, and stops
 * writing below 3 %.
 */
const DISK_MIB = 512;
const LOW_BYTES = 30 * MIB;
const ROOMY_BYTES = DISK_MIB * MIB;
/**
 * How long the injected fault blocks a disk flush. It is longer than any test, so the flush appears to hang forever.
 */
const HUNG_FLUSH_MS = 1_200_000;

const noStrace = straceMissing();
const noMount = mountMissing();
if (noStrace !== undefined) process.stderr.write(`skipped: flushes that fail and hang: ${noStrace}\n`);
if (noMount !== undefined) process.stderr.write(`skipped: a full disk: ${noMount}\n`);
const withStrace = noStrace === undefined ? it : it.skip;
const withMount = noMount === undefined ? it : it.skip;

describe('cluster (3 coordinators) under load, and one disk', () => {
  let cluster: LocalCluster;
  /** A small disk that holds the data of coordinator c1, so that a test can fill it up. Undefined in other tests. */
  let disk: SmallDisk | undefined;

  async function start(onSmallDisk = false): Promise<LoadUnderTest> {
    cluster = await LocalCluster.create({ coordinators: 3, agents: 0 });
    if (onSmallDisk) disk = SmallDisk.mount(cluster.dataOf('c1'), DISK_MIB);
    await cluster.startAll();
    return LoadUnderTest.start(cluster, { intervalMs: 100 });
  }

  afterEach(async () => {
    LoadUnderTest.abortAll();
    const processes = [...cluster.processes.values()].filter((process) => process.isRunning);
    await Promise.all(processes.map((process) => process.end('SIGKILL')));
    disk?.unmount();
    disk = undefined;
    await cluster.stop();
  });

  async function member(id: string) {
    return (await cluster.status()).members.find((it) => it.id === id);
  }

  async function roles(): Promise<{ readonly leader: string; readonly follower: string }> {
    const leader = await cluster.leader();
    return { leader, follower: cluster.coordinatorIds().find((id) => id !== leader) ?? '' };
  }

  withStrace.each(['leader', 'follower'] as const)(
    'EIO on a flush of the %s: it kills itself at once, the others go on, and it recovers by a restart',
    async (who) => {
      const load = await start();
      const victim = (await roles())[who];
      const fault = await FlushFault.inject(cluster.process(victim).pid, { fails: 'EIO' });
      expect(await cluster.process(victim).waitForExit()).toEqual({ code: null, signal: 'SIGKILL' });
      await fault.end();
      await load.servesAgain();
      await cluster.startCoordinator(victim);
      await cluster.allHealthy();
      expect(await load.finish()).toMatchObject(NO_VIOLATIONS);
    },
  );

  withStrace(
    'flushes of the leader hang: it gives way and says so, the others go on, and it is well again when they end',
    async () => {
      const load = await start();
      const { leader } = await roles();
      const fault = await FlushFault.inject(cluster.process(leader).pid, { delayMs: HUNG_FLUSH_MS });
      await until('another leader', async () => ((await cluster.leader()) === leader ? undefined : true));
      await load.servesAgain();
      await untilPasses('the old leader to report its slow disk', async () => {
        expect(await member(leader)).toMatchObject({ happy: false, unfitReason: 'disk', diskState: 'slow' });
      });
      expect(await cluster.leader()).not.toBe(leader);
      await fault.end();
      await cluster.allHealthy();
      expect(cluster.process(leader).isRunning).toBe(true);
      expect(await load.finish()).toMatchObject(NO_VIOLATIONS);
    },
  );

  withMount(
    'the disk of one member nearly full, then full: it does not lead and says why, the others go on; with room it is well again',
    async () => {
      const load = await start(true);
      disk?.leaveFree(LOW_BYTES);
      // c1 reports the low disk first, and marks itself unfit to lead a moment later. Wait for both.
      await until('c1 to say that its disk is low, and not to lead for that', async () => {
        const reported = await member('c1');
        return reported?.diskState === 'low' && !reported.happy && reported.unfitReason === 'disk' ? true : undefined;
      });
      await until('another leader', async () => ((await cluster.leader()) !== 'c1' ? true : undefined));
      await load.servesAgain();

      disk?.leaveFree(0);
      await until('c1 to say that its disk is full', async () => {
        const reported = await member('c1');
        return reported?.diskState === 'full' || reported?.role === 'unreachable' ? reported : undefined;
      });
      await load.servesAgain();
      expect(await cluster.leader()).not.toBe('c1');
      // Two outcomes are correct. If c1 notices the full disk before its next write, it stays up and reports the
      // problem. If a write hits the full disk first, c1 exits. It must never hang.
      await untilPasses('c1 to report its full disk, or to have ended', async () => {
        expect(await member('c1')).toMatchObject(
          cluster.process('c1').isRunning ? { diskState: 'full' } : { role: 'unreachable' },
        );
      });

      disk?.leaveFree(ROOMY_BYTES);
      if (!cluster.process('c1').isRunning) await cluster.startCoordinator('c1');
      await cluster.allHealthy();
      expect(await load.finish()).toMatchObject(NO_VIOLATIONS);
    },
  );

  withMount(
    'a member whose disk is full can be restarted as it is: it says what is wrong, and catches up when there is room',
    async () => {
      const load = await start(true);
      disk?.leaveFree(0);
      await until('c1 to take no part', async () =>
        cluster.process('c1').isRunning && (await member('c1'))?.diskState !== 'full' ? undefined : true,
      );
      await cluster.process('c1').end('SIGKILL');
      await cluster.startCoordinator('c1');
      await until('c1 to say that its disk is full', async () => {
        const reported = await member('c1');
        return reported?.diskState === 'full' && !reported.happy ? true : undefined;
      });
      await load.servesAgain();
      const clientOfC1 = new SynodClient({ addresses: [cluster.addressOf('c1')] });
      const spec = { exec: { command: 'true' } };
      // Repeat the submission until coordinator c1 answers it. Each submission retries for one second and then throws
      // c1's last error. On a busy machine, c1 may not answer at all within that second.
      const outcome = await until('an answer from c1', async () => {
        const result = await clientOfC1.submit(spec, { deadlineMs: 1_000 }).catch((error: unknown) => error);
        if (result instanceof SynodClientError && result.facts.reason !== 'DISK_FULL') throw result;
        return result;
      });
      expect(outcome).toMatchObject({ facts: { reason: 'DISK_FULL' } });
      clientOfC1.close();
      disk?.leaveFree(ROOMY_BYTES);
      await cluster.allHealthy();
      expect(await load.finish()).toMatchObject(NO_VIOLATIONS);
    },
  );
});
