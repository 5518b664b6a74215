import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { DecisionWriter, fire, scheduledInputs } from '../schedules/firing.js';
import { RUN_TURNS_LEVEL } from '../../model/records/feature-levels.js';
import type { DeliverWebhook } from '../../model/records/schedules/webhook.js';
import { DELIVERY_LIFETIME_MS } from '../../model/tables/delivery-table.js';
import type { AcceptedDelivery } from '../../model/tables/delivery-table.js';
import { noteDroppedKey } from '../idempotency-keys/dropped-keys.js';

/**
 * While a schedule has this many unfinished regular runs, its webhook refuses deliveries. Each job holds a request's body in
 * memory. All replicas must use the same limit, so changing it needs a new feature level.
 */
export const MAX_UNFINISHED_WEBHOOK_JOBS = 1_000;

/**
 * Submits a schedule's job for a delivery, or returns the job of the earlier delivery that it repeats. A delivery that
 * starts no job is not remembered, so its sender can try again.
 */
export function deliverWebhook(
  state: JobsState,
  entry: EntryContext,
  { scheduleId, revision, fingerprints, delivery, date, dayTimes }: DeliverWebhook,
): StoredReply {
  const { schedules, deliveries } = state;
  const schedule = schedules.get(scheduleId);
  // The key may have changed since the coordinator verified the request.
  if (schedule?.rules.webhook === undefined || schedule.revision !== revision) {
    return { type: 'refused', refusal: { code: 'revisionMismatch', revision: schedule?.revision ?? 0 } };
  }
  const earlierJobId = deliveries.jobOf(scheduleId, fingerprints, entry.timeMs);
  if (earlierJobId !== undefined) {
    return { type: 'scheduleTriggered', outcome: 'fired', reason: 'due', jobId: earlierJobId, replayed: true };
  }
  if (schedule.paused) return { type: 'scheduleTriggered', outcome: 'skipped', reason: 'paused', jobId: undefined };
  const lane = state.featureLevel >= RUN_TURNS_LEVEL ? 'regular' : undefined;
  if (schedules.unfinishedCount(scheduleId, lane) >= MAX_UNFINISHED_WEBHOOK_JOBS) {
    return { type: 'scheduleTriggered', outcome: 'skipped', reason: 'tooManyJobs', jobId: undefined };
  }
  const decision = fire(state, entry, schedule, {
    origin: 'webhook',
    nominalMs: entry.timeMs,
    outcome: 'fired',
    overlap: schedule.rules.overlap,
    date,
    dayTimes,
    inputs: { ...scheduledInputs(schedule), webhook: delivery },
  });
  const writer = new DecisionWriter(state, entry, schedule);
  writer.add(decision);
  writer.flush();
  const { outcome, reason, jobId } = decision;
  if (jobId !== undefined && fingerprints.length > 0) {
    const dropped = deliveries.add({ scheduleId, fingerprints, jobId, atMs: entry.timeMs, order: state.nextOrder() });
    if (dropped !== undefined) noteDroppedDelivery(state, dropped);
  }
  return { type: 'scheduleTriggered', outcome, reason, jobId };
}

function noteDroppedDelivery(state: JobsState, { scheduleId, atMs }: AcceptedDelivery): void {
  const queue = state.schedules.get(scheduleId)?.job.queue;
  if (queue !== undefined) noteDroppedKey(state, 'webhook', { queue, atMs, lifetimeMs: DELIVERY_LIFETIME_MS });
}
