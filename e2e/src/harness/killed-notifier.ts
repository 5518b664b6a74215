import { setTimeout as pause } from 'node:timers/promises';
import type { LocalCluster } from './cluster.js';
import type { Receivers } from './receivers.js';
import { until } from './until.js';

export const THREE_RECEIVERS = ['/hook', '/slack', 'ops@example.org'] as const;
/** From a trigger until its messages are sent, about. */
const WAY_OF_A_FAILURE_MS = 300;

/** Makes a schedule, and has it fail now. Gives the title of its messages, and the job. */
export async function failOnce(
  { client }: LocalCluster,
  scheduleId: string,
): Promise<{ title: string; jobId: string }> {
  await client.schedules.set(scheduleId, { cron: '0 0 29 2 *', job: { exec: { command: 'false' } } });
  const { jobId = '' } = await client.schedules.trigger(scheduleId);
  return { title: `Schedule ${scheduleId} failed`, jobId };
}

/**
 * Has a schedule fail, and kills the leader: in even rounds when a receiver has the message and has not answered, in odd ones at any moment.
 * Gives for each receiver the ids of the messages that it got.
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
  else await pause(Math.random() * WAY_OF_A_FAILURE_MS);
  await cluster.process(leader).end('SIGKILL');
  receivers.answer = () => 200;
  await cluster.startMember(leader);
  await cluster.client.wait(jobId);
  await until(
    'an empty outbox',
    async () => (await cluster.client.notifications.list()).every(({ unsent }) => unsent.length === 0) || undefined,
  );
  await cluster.allWell();
  return THREE_RECEIVERS.map((to) => receivers.with(to, title).map(({ body }) => /-m\d+/.exec(body)?.[0] ?? body));
}
