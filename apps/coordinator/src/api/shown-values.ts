import {
  addJournalPlaceholders,
  addPayloadPlaceholders,
  journalRefs,
  outputRefs,
  payloadAndResultRefs,
  payloadRefs,
} from '@synod/contracts';
import type { JobsView } from '@synod/jobs';
import { knowsValueRefs, valueRefsUnknown } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import type { WireJobInput, WireScheduleInput, WireValueRefInput } from '@synod/wire';
import { isRelayed } from './relayed.js';

type View = Pick<JobsView, 'values'>;

/**
 * Marks the values of a converted job that have expired. Throws `CLIENT_TOO_OLD` if the caller would take a stored
 * payload or result for an empty one. A caller that doesn't know outputs merely doesn't see them. Its journal gets
 * placeholders, because even small results of steps may be stored, and the caller may only be waiting for the job.
 * In a list, so do payloads. A job's result never does: older libraries would return it as the result of a workflow.
 */
export function showValuesOfJob(view: View, job: WireJobInput, call: CallContext, isListed = false): void {
  const refs = payloadAndResultRefs(job);
  const inJournal = journalRefs(job);
  // The coordinator that has relayed a call checks the real caller.
  if (refs.length + inJournal.length > 0 && !knowsValueRefs(call) && !isRelayed(call)) {
    const isRefused = isListed ? job.attempts?.some(({ resultRef }) => resultRef) : refs.length > 0;
    if (isRefused) throw valueRefsUnknown(`Job ${job.jobId}`);
    addPayloadPlaceholders(job.spec);
    addJournalPlaceholders(job);
  }
  markExpired(view, refs.concat(inJournal, outputRefs(job)));
}

/** Like {@link showValuesOfJob}, for a schedule. */
export function showValuesOfSchedule(
  view: View,
  schedule: WireScheduleInput,
  call: CallContext,
  isListed = false,
): void {
  const refs = payloadRefs(schedule.spec?.job);
  if (refs.length > 0 && !knowsValueRefs(call)) {
    if (!isListed) throw valueRefsUnknown(`Schedule ${schedule.scheduleId}`);
    addPayloadPlaceholders(schedule.spec?.job);
  }
  markExpired(view, refs);
}

function markExpired({ values }: View, refs: readonly WireValueRefInput[]): void {
  for (const ref of refs) ref.expired = values.find(ref.sha256 ?? '') === undefined;
}
