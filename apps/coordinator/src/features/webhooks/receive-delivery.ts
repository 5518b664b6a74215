import type { Clock } from '@synod/base';
import type { Command, CommandReply, JobsView, ScheduleRecord } from '@synod/jobs';
import type { WebhookReceipt, WebhookRequest } from '../../api/http/webhook-route.js';
import { expectReply } from '../../api/rpc-context.js';
import type { ProposeOptions } from '../../kernel/commands/gateway-options.js';
import type { ReadGate } from '../../kernel/leadership/read-gate.js';
import { datesOf } from '../schedules/index.js';
import type { DeliveryRates } from './delivery-rates.js';
import { readDelivery } from './read-delivery.js';
import { keepsChanging, skipped, tooFast, untimely, unverified } from './refusals.js';
import { isAuthentic, isTimely } from './verify.js';
import type { ValidKeys } from './verify.js';

export interface DeliveryModules {
  readonly view: Pick<JobsView, 'schedule' | 'jobOfDelivery'>;
  readonly reads: Pick<ReadGate, 'pass'>;
  readonly propose: (command: Command, options: ProposeOptions) => Promise<CommandReply>;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly rates: DeliveryRates;
}

/**
 * How long a request waits for a leader, once to read the schedule and once to write the delivery. GitHub gives up
 * after ten seconds.
 */
const LEADER_WAIT_MS = 4_500;
/** How often a delivery is verified and proposed, if its schedule changes each time between the two. */
const MAX_TRIES = 3;

/**
 * Resolves once the schedules that this coordinator knows are current, so that a new key works at once, and a revoked
 * one doesn't.
 */
export function awaitCurrentKeys({ reads }: DeliveryModules): Promise<void> {
  return reads.pass(LEADER_WAIT_MS);
}

/** Verifies a request and starts its job. Resolves when a majority of the coordinators has stored the job. */
export async function receiveDelivery(modules: DeliveryModules, request: WebhookRequest): Promise<WebhookReceipt> {
  const { view, propose, clock, rates } = modules;
  const { scheduleId, address } = request;
  for (let tries = 0; tries < MAX_TRIES; tries += 1) {
    const nowMs = clock.wallMs();
    const schedule = view.schedule(scheduleId);
    const keys = schedule && validKeys(schedule, nowMs);
    if (!isAuthentic(request, keys) || schedule === undefined || keys === undefined) throw unverified();
    if (keys.verify === 'standard' && !isTimely(request, nowMs)) throw untimely();
    if (keys.verify === 'github' && request.header('x-github-event') === 'ping') return { ping: true };

    const { delivery, fingerprints } = readDelivery(request, keys.verify);
    // Repeats are answered before the rate is counted, because replaying an overheard delivery needs no key.
    const earlierJobId = view.jobOfDelivery(scheduleId, fingerprints, nowMs);
    if (earlierJobId !== undefined) return { jobId: earlierJobId, replayed: true };
    if (schedule.paused) throw skipped('paused');
    const excess = rates.take(scheduleId);
    if (excess !== undefined) throw tooFast(excess.retryAfterMs);

    const [date = ''] = datesOf(schedule, [nowMs]);
    const reply = await propose(
      { type: 'deliverWebhook', scheduleId, revision: schedule.revision, fingerprints, delivery, date },
      {
        principal: 'webhook',
        caller: { address, tokenId: '', trusted: true },
        sheddable: true,
        timeoutMs: LEADER_WAIT_MS,
      },
    );
    if (reply.type === 'refused' && reply.refusal.code === 'revisionMismatch') continue;
    const { jobId, reason, replayed = false } = expectReply(reply, 'scheduleTriggered');
    if (jobId === undefined) throw skipped(reason);
    return { jobId, replayed };
  }
  throw keepsChanging();
}

function validKeys({ spec: { webhook }, previousWebhookKey }: ScheduleRecord, nowMs: number): ValidKeys | undefined {
  if (webhook === undefined) return undefined;
  const isInGrace = previousWebhookKey !== undefined && nowMs < previousWebhookKey.validUntilMs;
  return { verify: webhook.verify, key: webhook.key, previousKey: isInGrace ? previousWebhookKey.key : undefined };
}
