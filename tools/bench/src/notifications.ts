import { failAndKill, failOnce, LocalCluster, Receivers, THREE_RECEIVERS } from '@synod/e2e';
import { quantile } from './report.js';
import type { Row } from './report.js';

const TIMED_FAILURES = 10;

/**
 * Measures the delay from a scheduled job's failure to its notification by webhook, Slack and email. Also checks that
 * no notification is lost when the leader is killed.
 */
export async function measureNotifications(kills: number): Promise<Row[]> {
  const receivers = await Receivers.start();
  const cluster = await LocalCluster.start({ coordinators: 3, agents: 1, coordinatorArgs: ['--smtp', receivers.smtp] });
  try {
    const to = [`${receivers.url}/hook`, `slack:${receivers.url}/slack`, 'mailto:ops@example.org'];
    await cluster.client.notifications.set('ops', { to, on: ['failed'] });
    const tookMs: number[] = [];
    for (let round = 0; round < TIMED_FAILURES; round += 1) {
      const { title, jobId } = await failOnce(cluster, `timed-${round}`);
      const { finishedAtMs = 0 } = await cluster.client.wait(jobId);
      for (const at of THREE_RECEIVERS) tookMs.push((await receivers.first(at, title)).atMs - finishedAtMs);
    }
    const got: (readonly string[])[] = [];
    for (let round = 0; round < kills; round += 1) got.push(...(await failAndKill(cluster, receivers, round)));
    const counted = (metric: string, holds: (ids: readonly string[]) => boolean): Row => ({
      scenario: `${kills} kills of the leader`,
      metric,
      value: got.filter(holds).length,
      unit: '',
    });
    return [
      { scenario: 'a schedule fails', metric: 'notified after, p50', value: quantile(tookMs, 0.5), unit: 'ms' },
      {
        scenario: 'a schedule fails',
        metric: 'notified after, longest',
        value: Math.max(...tookMs),
        unit: 'ms',
        atMost: 5_000,
      },
      counted('messages that arrived', ({ length }) => length > 0),
      counted('of these repeated', ({ length }) => length > 1),
      { ...counted('missing', ({ length }) => length === 0), atMost: 0 },
      { ...counted('repeated under another id', (ids) => new Set(ids).size > 1), atMost: 0 },
    ];
  } finally {
    await cluster.stop();
    await receivers.stop();
  }
}
