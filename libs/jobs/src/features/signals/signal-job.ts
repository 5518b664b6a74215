import type { CommandEnvelope } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import { emitJobEvent } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { SignalOutcome, StoredReply } from '../../model/commands/replies.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import { hasEnded } from '../../model/records/workflows/child-states.js';
import { hasChildren } from '../../model/tables/jobs/parents.js';
import type { ParentEntry } from '../../model/tables/jobs/parents.js';
import { isSameSignal } from '../../model/records/workflows/signal.js';
import type { Signal, SignalJob } from '../../model/records/workflows/signal.js';
import { innerKeyOf, isKnownInnerKey, rememberInnerKey } from './inner-signal-keys.js';
import { isHoldingWait, signalHoldingWait } from './signal-holding-wait.js';
import { deliverSignal } from './wait-step.js';
import { fireJobTimer } from '../../life-cycle/job-timer.js';

// The limits below affect what log commands do, so changing one needs a new feature level.

/** The most data that one workflow keeps of signals that came before their step's turn, in UTF-16 code units. */
export const MAX_KEPT_SIGNAL_UNITS = 2 ** 18;
/** How many runs of a step are remembered by the key of their signal. */
const MAX_SIGNAL_KEYS = 8;

/** Gives a `wait` step its signal. Each run of a step accepts one signal. */
export function signalJob(
  state: JobsState,
  entry: EntryContext,
  command: SignalJob,
  { principal, stampMs }: CommandEnvelope,
): StoredReply {
  const { jobId, part, rejected, data, reason, sender } = command;
  const workflow = state.jobs.find(jobId);
  if (workflow === undefined || !hasChildren(workflow) || workflow.parts.steps[part]?.job.task.kind !== 'wait') {
    return { type: 'refused', refusal: { code: 'jobUnknown', jobId } };
  }
  // The state machine's time stands still while a restored cluster is held, so the command's timestamp may be later.
  const signal = { rejected, data, reason, sender, principal, atMs: Math.max(entry.timeMs, stampMs) };
  return { type: 'jobSignalled', outcome: applySignal(state, entry, workflow, command, signal) };
}

function applySignal(
  state: JobsState,
  entry: EntryContext,
  workflow: ParentEntry,
  { part: index, stepJobId, key }: SignalJob,
  signal: Signal,
): SignalOutcome {
  const { parts } = workflow;
  const { signal: kept, signalKeys = [], jobId: lastJobId } = parts.noteOf(index);
  const job = parts.live.get(index);
  if (key !== undefined && signalKeys.includes(key)) return 'repeated';
  const innerKey = innerKeyOf(state, workflow, index, key);
  if (isKnownInnerKey(innerKey)) return 'repeated';
  if (isHoldingWait(workflow, index) && (stepJobId === undefined || stepJobId === lastJobId)) {
    const outcome = signalHoldingWait(state, workflow, index, signal);
    if (outcome === 'delivered') rememberKey(workflow, index, key);
    return outcome;
  }
  if (FINAL_JOB_STATES.has(workflow.state) || hasEnded(parts.states.get(index))) return 'ended';
  if (stepJobId !== undefined && stepJobId !== job?.jobId) return 'ended';
  if (kept !== undefined) return isSameSignal(kept, signal) ? 'repeated' : 'conflict';
  if (job?.nextDueMs !== undefined && job.nextDueMs <= entry.timeMs) {
    // The timeout has passed, although the leader has not fired its timer yet. A wait for a run may start it again.
    fireJobTimer(state, entry, job);
    if (FINAL_JOB_STATES.has(job.state)) return 'ended';
  }
  if (job === undefined && keptUnits(workflow) + unitsOf(signal) > MAX_KEPT_SIGNAL_UNITS) return 'noRoom';
  rememberKey(workflow, index, key);
  rememberInnerKey(state, innerKey);
  if (job !== undefined) {
    deliverSignal(state, entry, workflow, index, signal);
    return 'delivered';
  }
  parts.note(index, { signal });
  state.jobs.touch(workflow);
  if (workflow.state === 'running') emitJobEvent(entry, workflow, { type: 'jobProgressed', jobId: workflow.jobId });
  return 'kept';
}

function rememberKey({ parts }: ParentEntry, index: number, key: string | undefined): void {
  const { signalKeys = [] } = parts.noteOf(index);
  if (key !== undefined) parts.note(index, { signalKeys: [...signalKeys, key].slice(-MAX_SIGNAL_KEYS) });
}

function keptUnits({ parts }: ParentEntry): number {
  return parts.notedIndexes().reduce((sum, index) => sum + unitsOf(parts.noteOf(index).signal), 0);
}

function unitsOf(signal: Signal | undefined): number {
  return signal?.data.length ?? 0;
}
