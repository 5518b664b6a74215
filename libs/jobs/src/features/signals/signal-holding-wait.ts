import type { JobsState } from '../../model/jobs-state.js';
import type { SignalOutcome } from '../../model/commands/replies.js';
import { resultOfWait } from '../../model/records/schedules/awaited-run.js';
import type { AwaitedRun } from '../../model/records/schedules/awaited-run.js';
import { signalText } from '../../model/records/workflows/signal.js';
import type { Signal } from '../../model/records/workflows/signal.js';
import { MAX_RESULT_UNITS } from '../../model/records/workflows/workflow.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { failHeldSteps } from '../../services/used-days/held-steps.js';
import { awaitedByStep, recordOutcome } from '../../services/used-days/take-uses.js';
import { MASKED_RESULTS_LEVEL } from '../../model/records/feature-levels.js';
import { isMasked } from '../../model/records/workflows/result-alterations.js';
import { isStopping } from '../../model/records/jobs/phase.js';

/** Whether the wait at `index` has ended, but one of its days holds later steps back. */
export function isHoldingWait(workflow: ParentEntry, index: number): boolean {
  return !isStopping(workflow) && (workflow.parts.heldBack?.days.some(({ wait }) => wait === index) ?? false);
}

/** Lets the steps behind such a wait go on as if the signal had ended the wait, or fails them if it is a rejection. */
export function signalHoldingWait(
  state: JobsState,
  workflow: ParentEntry,
  index: number,
  signal: Signal,
): SignalOutcome {
  const { parts } = workflow;
  if (signal.rejected) {
    failHeldSteps(state, workflow, new Map([[index, signalText(signal)]]));
  } else {
    const note = parts.noteOf(index);
    const awaited: AwaitedRun = { ...(awaitedByStep(workflow, index) as AwaitedRun), outcome: 'overridden' };
    const result = parts.states.get(index) !== 'succeeded' ? '' : resultOfWait(awaited, signal.data);
    if (parts.resultUnits - note.result.length + result.length > MAX_RESULT_UNITS) return 'noRoom';
    parts.note(index, { result, signal: { ...signal, data: '' } });
    if (state.featureLevel >= MASKED_RESULTS_LEVEL && isMasked(result)) parts.note(index, { resultMasked: false });
    recordOutcome(state, parts, index, awaited);
  }
  state.parents.changed.add(workflow);
  return 'delivered';
}
