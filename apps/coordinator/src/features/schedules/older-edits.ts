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

/**
 * Rejects with `CLIENT_TOO_OLD` if the request would remove fields from a schedule that the caller doesn't know. An
 * older client loses such fields when it reads the schedule, and its user can't see that they are gone.
 */
export async function refuseDroppedFields(
  { view, readPoint }: Modules,
  { scheduleId, spec: replacement }: WireSetScheduleRequest,
  call: CallContext,
): Promise<void> {
  const unknown = fieldsUnknownTo(call, 'ScheduleSpec');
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
