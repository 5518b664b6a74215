import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { findProgram } from '@synod/conformance';
import { LocalCluster } from '../index.js';

const found = findProgram('promtool.mjs');
const describeWithPromtool = 'path' in found ? describe : describe.skip;

function promtool(
  args: readonly string[],
  input?: string,
): { readonly status: number | null; readonly stderr: string } {
  if ('missing' in found) throw new Error(found.missing);
  const { status, stderr } = spawnSync(found.path, args, { input, encoding: 'utf8' });
  return { status, stderr };
}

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

  it('accepts the alerting rules', () => {
    const rules = join(__dirname, '../../../deploy/monitoring/alerts.yaml');
    expect(promtool(['check', 'rules', rules])).toEqual({ status: 0, stderr: '' });
  });
});
