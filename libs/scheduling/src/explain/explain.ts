import { awaitedEntry, specToPlace, waitProperties } from '@synod/jobs';
import type { ChildrenRecord, JobRecord, JobsView, JobState } from '@synod/jobs';
import { awaitedRunReason, heldStepReasons } from './awaited-run-reason.js';
import type { ExplainingView } from './awaited-run-reason.js';
import { suspectText } from './isolation-reasons.js';
import { journalNotes } from './journal-notes.js';
import { orderReasons } from './order-reasons.js';
import { cleanUpText, postponedReasons, progressText, sampleChildren } from './child-job-reasons.js';
import { limitReasons, pauseReasons, reindexReasons } from './queue-reasons.js';
import { endedPodNote, podReason, stoppedPodSummary } from './pod-reasons.js';
import { signalReason } from './signal-reason.js';
import { slotReason } from './slot-reason.js';
import { snoozeReason } from './snooze-reason.js';
import { stoppedHandlerNote, stoppedHandlerReasons, successorReason } from './stopped-handler-reasons.js';
import { suspensionReasons } from './suspension-reasons.js';
import { callerReason, turnReason } from './turn-reason.js';
import { uniqueKeyReasons } from './unique-key-reasons.js';
import { valueStoreNote, valueStoreReasons, valueStoreWaitReason } from './value-store-reasons.js';
import { workerAvailability } from './worker-reasons.js';
import { stepFullReason } from './item-key-reasons.js';
import type { PendingReason } from './pending-reason.js';

export interface Explanation {
  readonly state: JobState;
  /** How many ready jobs in the same queue will be assigned first. Undefined if the job has no place there yet. */
  readonly jobsBefore: number | undefined;
  /** A one-sentence explanation. */
  readonly summary: string;
  /**
   * Every reason why the job can't start, each with a remedy. Empty if nothing blocks the job. What blocks the job comes
   * first, and its place in line last. A paused job's place is left out, because moving it ahead would change nothing.
   */
  readonly hindrances: readonly PendingReason[];
  /** For a running workflow or array that has no child job on a worker and can't start one: the main reason. */
  readonly stalledBy?: string;
}

/**
 * Explains why a job is not running. Returns undefined if `view` doesn't contain the job. `isReachable` tells whether a
 * worker has sent a heartbeat recently. Only the leader knows that, so other coordinators omit the argument, and all
 * workers then count as reachable. `nowMs` decides whether a job's timeout is short enough for a held worker.
 */
export function explainJob(
  view: ExplainingView,
  jobId: string,
  isReachable: (workerId: string) => boolean = () => true,
  nowMs = view.timeMs,
): Explanation | undefined {
  const job = view.job(jobId);
  if (job === undefined) return undefined;
  if (job.parts !== undefined && job.state === 'running')
    return explainParent(view, job, job.parts, isReachable, nowMs);
  const hindrances = pendingReasonsOf(view, job, isReachable, nowMs);
  const hasPlace = job.state === 'ready' && hindrances.every(({ code }) => code !== 'queueReindexing');
  const jobsBefore = hasPlace
    ? ((view.readyPlace(jobId) ?? view.prefetching.slotWait(jobId))?.jobsBefore ?? 0)
    : undefined;
  const asSuspect = headline(hindrances)?.code === 'isolation' ? undefined : suspectText(view, job);
  const summary =
    (stoppedPodSummary(view, job) ?? summaryOf(job, hindrances)) +
    (asSuspect === undefined ? '' : `; ${asSuspect}`) +
    stoppedHandlerNote(view, job) +
    journalNotes(job) +
    valueStoreNote(view, job) +
    endedPodNote(job);
  return { state: job.state, jobsBefore, summary, hindrances };
}

/** Explains a running workflow or array by the pending reasons of its child jobs. */
function explainParent(
  view: ExplainingView,
  job: JobRecord,
  parts: ChildrenRecord,
  isReachable: (workerId: string) => boolean,
  nowMs: number,
): Explanation {
  const { pending, isWorking } = sampleChildren(view, job);
  const own = [...(parts.turn === 'wanted' ? [turnReason(view, job)] : []), ...postponedReasons(view, job)];
  const ofChildren = pending.map(({ name, job: child }) => ({
    name,
    reasons:
      child.state === 'running' ? postponedReasons(view, child) : pendingReasonsOf(view, child, isReachable, nowMs),
  }));
  const hindrances = [
    ...own,
    ...heldStepReasons(view, job),
    ...ofChildren.flatMap(({ name, reasons }) => reasons.map((reason) => ({ ...reason, childJob: name }))),
  ];
  const progress = progressText(parts) + cleanUpText(job.jobId, parts);
  const explanation = { state: job.state, jobsBefore: undefined, summary: progress, hindrances };
  const main = headlineBeyondCalls(hindrances) ?? headline(hindrances);
  if (main === undefined) return explanation;
  const more = hindrances.length > 1 ? `; and ${hindrances.length - 1} more` : '';
  const reason = `${main.childJob === undefined ? '' : `${main.childJob}: `}${main.message}${more}`;
  // The parent is not stalled if a child job has no pending reason, or waits only for called jobs that have none.
  if (isWorking || ofChildren.some(({ reasons }) => reasons.every(({ code }) => code === 'call')))
    return { ...explanation, summary: `${progress}; ${reason}` };
  const stalledBy = main.code === 'signal' || main.code === 'message' ? `${reason}; run: ${main.remedy}` : reason;
  return { ...explanation, summary: `${progress}; no child job can start: ${reason}`, stalledBy };
}

/** No other reason is listed beside this one, because a frozen cluster refuses most remedies. */
const CLUSTER_FROZEN: PendingReason = {
  code: 'clusterFrozen',
  message: 'the cluster was restored or recovered, and starts no job until it is released',
  remedy: 'synod cluster release',
  untilMs: undefined,
};

function pendingReasonsOf(
  view: ExplainingView,
  job: JobRecord,
  isReachable: (workerId: string) => boolean,
  nowMs: number,
): readonly PendingReason[] {
  const slotWait = view.prefetching.slotWait(job.jobId);
  if (slotWait !== undefined) return [slotReason(slotWait)];
  const place = view.readyPlace(job.jobId);
  if (place === undefined) return [podReason(job) ?? []].flat();
  if (view.hold !== undefined) return [CLUSTER_FROZEN];
  if (job.part?.awaited !== undefined) return [awaitedRunReason(view, job, job.part.awaited)];
  if (job.spec.task.kind === 'wait') return [signalReason(job, job.spec.task)];
  const placed = { ...job, spec: specToPlace(job) };
  const awaited = awaitedEntry(job.journal);
  if (awaited !== undefined) {
    const reasonsOf = (called: JobRecord) => pendingReasonsOf(view, called, isReachable, nowMs);
    // How busy the queue and the workers are now says nothing about the time when the job resumes.
    const { reason } = workerAvailability(view, placed, isReachable, nowMs);
    const workers = reason?.code === 'noWorkers' || reason?.code === 'workersUnfit' ? [reason] : [];
    return [...suspensionReasons(view, job, awaited, reasonsOf), ...workers, ...pauseReasons(view, job)];
  }
  const hasOwnWait = job.state === 'waiting' && !waitProperties(job.waitReason).waitsOnlyForKey;
  const wait = [
    ...(hasOwnWait ? [waiting(view, job)] : []),
    ...uniqueKeyReasons(view, job),
    ...stoppedHandlerReasons(view, placed, isReachable, nowMs),
  ];
  if (job.parts !== undefined) return wait;
  // A job's place in its queue is unknown until the queue is indexed.
  const reindex = reindexReasons(view, job);
  if (reindex.length > 0) return [...wait, ...pauseReasons(view, job), ...reindex];
  const limits = limitReasons(view, job);
  const { reason, ...availability } = workerAvailability(view, placed, isReachable, nowMs);
  const workers = reason === undefined ? [] : [reason];
  const pause = [...pauseReasons(view, job), ...valueStoreReasons(view, job)];
  const blocks = [...wait, ...pause, ...limits, ...workers];
  return pause.length > 0 ? blocks : [...blocks, ...orderReasons(view, job, place, availability, blocks.length === 0)];
}

function waiting(view: JobsView, job: JobRecord): PendingReason {
  const { jobId, waitReason, waitsUntilMs, failedAttempts = 0, lostAttempts, attempts } = job;
  if (waitReason === 'overlap') return turnReason(view, job);
  if (waitReason === 'caller') return callerReason(job);
  if (waitReason === 'stoppedHandler') return successorReason(view, job);
  if (waitReason === 'stepFull') return stepFullReason(job);
  if (waitReason === 'snooze') return snoozeReason(job);
  if (waitReason === 'valueStore') return valueStoreWaitReason(job);
  const code = waitReason === 'backOff' ? waitReason : 'delay';
  const lastEnd = attempts.at(-1)?.end;
  if (code === 'backOff' && lastEnd?.outcome === 'lost' && lastEnd.errorType === 'undelivered') {
    return { code, message: lastEnd.message, remedy: 'synod cluster status', untilMs: waitsUntilMs };
  }
  const message =
    code === 'delay'
      ? 'it was submitted with a delay, or for a later time'
      : attempts.at(-1)?.state === 'lost'
        ? `it waits after ${lostAttempts} lost attempts, the longer the more there are`
        : `it waits after ${failedAttempts} failed attempt${failedAttempts === 1 ? '' : 's'}, as its retry policy or its handler says`;
  return { code, message, remedy: `synod job retry ${jobId}`, untilMs: waitsUntilMs };
}

/** Picks the most informative of the reasons why a job is waiting, for the one-sentence summary. */
function headline(hindrances: readonly PendingReason[]): PendingReason | undefined {
  const stalled = hindrances.find(({ code }) => code === 'scheduleRunStalled');
  if (stalled !== undefined && hindrances[0]?.code !== 'overlap') return stalled;
  const [first] = hindrances;
  if (first !== undefined && WAITS.has(first.code)) return first;
  const paused = hindrances.find(({ code }) => PAUSES.has(code));
  return paused ?? hindrances.find(({ code }) => code !== 'ahead') ?? first;
}

/** Picks the main pending reason other than `call`, which explains little. It is often that of a called job. */
function headlineBeyondCalls(hindrances: readonly PendingReason[]): PendingReason | undefined {
  return headline(hindrances.filter(({ code }) => code !== 'call'));
}

const PAUSES: ReadonlySet<PendingReason['code']> = new Set([
  'queuePaused',
  'limitPaused',
  'keyPaused',
  'valueStoreUnavailable',
]);

const WAITS: ReadonlySet<PendingReason['code']> = new Set([
  'delay',
  'backOff',
  'snooze',
  'overlap',
  'signal',
  'sleep',
  'call',
  'message',
  'stepBackOff',
  'handlerRunning',
  'valueStore',
  'scheduleRun',
  'uniqueKey',
]);

function summaryOf({ state, spec, attempts, parts }: JobRecord, hindrances: readonly PendingReason[]): string {
  const first = headline(hindrances);
  if (first !== undefined) {
    const cause = first.code === 'call' ? headlineBeyondCalls(hindrances) : undefined;
    const shown = cause === undefined ? [first.message] : [first.message, cause.message];
    const more = hindrances.length - shown.length;
    return [...shown, ...(more === 0 ? [] : [`and ${more} more`])].join('; ');
  }
  switch (state) {
    case 'waiting':
    case 'ready':
      return 'nothing holds it: it is assigned with the next plan';
    case 'assigned': {
      const worker = attempts.at(-1)?.workerId ?? 'its worker';
      if (attempts.at(-1)?.pod !== undefined) return `it starts when its pod ${worker} has prepared its files`;
      if (spec.task.kind === 'exec' && spec.task.image !== undefined) {
        return `it starts when ${worker} has its image and has created its container`;
      }
      const hasFiles = spec.task.kind === 'exec' && (spec.task.files ?? spec.task.fetch) !== undefined;
      return hasFiles ? `it starts when ${worker} has prepared its files` : `it is on its way to ${worker}`;
    }
    case 'running':
      return `it runs ${attempts.at(-1)?.pod ? 'in the pod' : 'on'} ${attempts.at(-1)?.workerId ?? 'its worker'}`;
    default:
      return parts?.failure ? `it has ended: ${parts.failure}` : 'it has ended';
  }
}
