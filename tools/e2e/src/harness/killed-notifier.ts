import { setTimeout as pause } from 'node:timers/promises';
import type { LocalCluster } from './cluster.js';
import type { Receivers } from './receivers.js';
import { until } from './until.js';

export const THREE_RECEIVERS = ['/hook', '/slack', 'ops@example.org'] as const;
/** Roughly how long it takes from triggering a failing schedule until its notifications are sent. */
const FAILURE_TO_NOTIFICATION_MS = 300;

/** Creates a schedule whose job fails, and triggers it. Returns the title of its notifications and the job's id. */
export async function failOnce(
  { client }: LocalCluster,
  scheduleId: string,
): Promise<{ title: string; jobId: string }> {
  await client.schedules.set(scheduleId, { cron: '0 0 29 2 *', job: { exec: { command: 'false' } } });
  const { jobId = '' } = await client.schedules.trigger(scheduleId);
  return { title: `Schedule ${scheduleId} failed`, jobId };
}

/**
 * Makes a schedule's job fail, which sends a notification, and kills the leader. If `round` is even, the leader is
 * killed after the receivers got the notification but before they respond. If `round` is odd, the leader is killed at a
 * random moment. Returns the message ids that each receiver got.
 */
export async function failAndKill(
  cluster: LocalCluster,
  receivers: Receivers,
  round: number,
): Promise<readonly (readonly string[])[]> {
  const leader = await cluster.leader();
  const isHeld = round % 2 === 0;
  if (isHeld) receivers.answer = () => cluster.process(leader).exited.then(() => 200);
  const { title, jobId } = await failOnce(cluster, `round-${round}`);
  if (isHeld) await Promise.all(THREE_RECEIVERS.map((to) => receivers.first(to, title)));
  else await pause(Math.random() * FAILURE_TO_NOTIFICATION_MS);
  await cluster.process(leader).end('SIGKILL');
  receivers.answer = () => 200;
  await cluster.startMember(leader);
  await cluster.client.wait(jobId);
  await until(
    'an empty outbox',
    async () => (await cluster.client.notifications.list()).every(({ unsent }) => unsent.length === 0) || undefined,
  );
  await cluster.allHealthy();
  return THREE_RECEIVERS.map((to) => receivers.with(to, title).map(({ body }) => /-m\d+/.exec(body)?.[0] ?? body));
}
