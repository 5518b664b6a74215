import { isOnRequest, scheduleSpecToWire } from '@synod/contracts';
import type { JobsView } from '@synod/jobs';
import { clientTooOld, droppedFields, fieldsUnknownTo } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { WireSetScheduleRequest } from '@synod/wire';
import { checkSpec } from '../../api/access/caller.js';
import { timingOfRecord } from './schedule-timing.js';

interface Modules {
  readonly view: JobsView;
  /** Resolves once `view` includes every write that was acknowledged before the call. */
  readonly readPoint: () => Promise<unknown>;
}

const SKIP_IF_PENDING = 'OVERLAP_POLICY_SKIP_IF_PENDING';
/** What the BullMQ backend of version 0.6 writes, and what it reads in place of a policy that it doesn't know. */
const OLDER_SCHEDULER_POLICIES = new Set(['OVERLAP_POLICY_BUFFER_ONE', 'OVERLAP_POLICY_SKIP']);

/**
 * Adds the settings of a BullMQ job scheduler to an upsert from version 0.6, which doesn't know them. Programs upsert at
 * every start, so a refusal would keep an older process from starting. Returns undefined for any other request.
 */
export async function withSchedulerSettings(
  { view, readPoint }: Modules,
  request: WireSetScheduleRequest,
  call: CallContext,
): Promise<WireSetScheduleRequest | undefined> {
  const { scheduleId, spec } = request;
  if (!spec?.job?.handler?.handler.startsWith('bullmq:') || !OLDER_SCHEDULER_POLICIES.has(spec.overlap))
    return undefined;
  if (!fieldsUnknownTo(call, 'ScheduleSpec').includes(`OverlapPolicy.${SKIP_IF_PENDING}`)) return undefined;
  await readPoint();
  const stored = view.schedule(scheduleId)?.spec;
  if (stored?.overlap !== 'skipIfPending') return undefined;
  // An upsert with other options has a new start, and its own limit is in its end time.
  const keepsLimit = stored.maxRuns !== undefined && Number(spec.startAtMs) === stored.startAtMs;
  return { ...request, spec: { ...spec, overlap: SKIP_IF_PENDING, ...(keepsLimit && { maxRuns: stored.maxRuns }) } };
}

/**
 * Rejects with `CLIENT_TOO_OLD` if the request would remove fields from a schedule that the caller doesn't know. An
 * older client loses such fields when it reads the schedule, and its user can't see that they are gone.
 */
export async function refuseDroppedFields(
  { view, readPoint }: Modules,
  { scheduleId, spec: replacement }: WireSetScheduleRequest,
  call: CallContext,
  droppable: readonly string[] = [],
): Promise<void> {
  const unknown = fieldsUnknownTo(call, 'ScheduleSpec').filter((field) => !droppable.includes(field));
  if (unknown.length === 0 || replacement === null) return;
  await readPoint();
  const spec = view.schedule(scheduleId)?.spec;
  if (spec === undefined) return;
  const stored = scheduleSpecToWire(spec, timingOfRecord(spec.timing));
  // A request may leave out the timing instead of setting `onRequest`.
  const explicit = isOnRequest(replacement) ? { ...replacement, timing: { onRequest: true } } : replacement;
  const dropped = droppedFields(unknown, 'ScheduleSpec', { stored, replacement: explicit });
  if (dropped.length === 0) return;
  // The message describes the stored schedule, so the caller must be allowed to see that schedule.
  checkSpec(call, spec.job);
  throw clientTooOld(`Schedule ${scheduleId}`, dropped);
}
