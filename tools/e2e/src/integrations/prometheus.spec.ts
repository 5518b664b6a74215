import { LocalCluster } from '../index.js';
import { describeWithPromtool, promtool } from './promtool.spec-support.js';

describeWithPromtool("Prometheus' promtool (3 coordinators, 1 agent)", () => {
  let cluster: LocalCluster;

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 1 });
  });
  afterAll(() => cluster.stop());

  it('accepts the metrics of the leader and of the followers, after jobs have run', async () => {
    for (const command of ['true', 'false']) {
      const { jobId } = await cluster.client.submit({ exec: { command } });
      await cluster.client.wait(jobId);
    }
    for (const member of ['c1', 'c2', 'c3']) {
      const metrics = await (await fetch(`${cluster.httpOf(member)}/metrics`)).text();
      expect(metrics).toMatch(/^nodejs_active_handles\{/m);
      expect(promtool(['check', 'metrics'], metrics)).toEqual({ status: 0, stderr: '' });
    }
  });
});
