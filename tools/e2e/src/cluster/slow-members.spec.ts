import { SynodClient } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster, until } from '../index.js';

const PERIOD_MS = 1_000;
const PAUSE_MS = 700;

describe('cluster (3 coordinators) whose members are paused for 0.7 s of every second', () => {
  let cluster: LocalCluster;
  const timers = new Map<string, NodeJS.Timeout>();

  function throttle(id: string, afterMs: number): void {
    const pause = (): void => {
      cluster.process(id).kill('SIGSTOP');
      timers.set(id, setTimeout(resume, PAUSE_MS));
    };
    const resume = (): void => {
      cluster.process(id).kill('SIGCONT');
      timers.set(id, setTimeout(pause, PERIOD_MS - PAUSE_MS));
    };
    timers.set(id, setTimeout(pause, afterMs));
  }

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0, capacity: 50 });
  });

  afterEach(() => {
    for (const [id, timer] of timers) {
      clearTimeout(timer);
      cluster.process(id).kill('SIGCONT');
    }
    timers.clear();
  });

  afterAll(() => cluster.stop());

  it('lets another member take over if only the leader is paused', async () => {
    const slow = await cluster.leader();
    const others = cluster.coordinatorIds().filter((id) => id !== slow);
    throttle(slow, 0);
    const successor = await until('another leader', async () => {
      const leader = await cluster.leader(others);
      return leader === slow ? undefined : leader;
    });
    expect(others).toContain(successor);
  });

  it('welcomes an agent, and accepts and finishes 100 jobs, if all are paused out of step', async () => {
    for (const [index, id] of cluster.coordinatorIds().entries()) throttle(id, (index * PERIOD_MS) / 3);
    await cluster.startAgent('w1');
    // How long such a cluster needs depends on the machine, so the client's default deadline may be too short.
    const client = new SynodClient({ addresses: cluster.addresses, deadlineMs: HANG_LIMIT_MS });
    const runJob = async () => {
      const { jobId } = await client.submit({ exec: { command: 'true' }, waitForWorker: true });
      return client.wait(jobId);
    };
    const jobs = await Promise.all(Array.from({ length: 100 }, runJob)).finally(() => client.close());
    expect(jobs.filter(({ state }) => state !== 'succeeded')).toEqual([]);
  });
});
