import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster } from '../harness/cluster.js';
import { Gate } from '../harness/gate.js';
import { until } from '../harness/until.js';

describe('a large job (3 coordinators, 1 agent with 4 CPUs)', () => {
  let cluster: LocalCluster;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0 });
    await cluster.startAgent('w1', ['--resources', 'cpu=4']);
    await cluster.workersOnline(1);
  });

  afterAll(async () => {
    await cluster.stop();
  });

  async function submit(cpu: number, script: string): Promise<string> {
    const { stdout } = await cluster.cli(['submit', '--resource', `cpu=${cpu}`, '--', 'sh', '-c', script]);
    return stdout.trim();
  }

  async function untilExplained(jobId: string, text: string): Promise<void> {
    await until(`the explanation "${text}"`, async () => {
      const { summary } = await cluster.client.explain(jobId);
      return summary.includes(text) ? true : undefined;
    });
  }

  it('keeps its worker through a failover, and runs before a smaller job', async () => {
    const first = new Gate(cluster.directory);
    const second = new Gate(cluster.directory);
    await submit(1, first.waitCommand);
    const large = await submit(4, 'true');
    await untilExplained(large, 'w1 is held for it');
    // If this job started, the large job could not finish until the second gate opens.
    const small = await submit(1, second.waitCommand);

    const leader = await cluster.leader();
    await cluster.process(leader).end('SIGKILL');
    await cluster.leader(cluster.coordinatorIds().filter((id) => id !== leader));
    await untilExplained(small, `w1 is held for ${large}`);

    first.open();
    expect(await cluster.client.wait(large, { timeoutMs: HANG_LIMIT_MS })).toMatchObject({ state: 'succeeded' });
    second.open();
    expect(await cluster.client.wait(small, { timeoutMs: HANG_LIMIT_MS })).toMatchObject({ state: 'succeeded' });
  });
});
