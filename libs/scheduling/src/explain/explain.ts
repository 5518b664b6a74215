import type { JobRecord, JobsView, JobState } from '@synod/jobs';
import { childName } from '@synod/jobs';
import { orderReasons } from './order-reasons.js';
import { cleanUpText, progressText, representativeChild } from './child-job-reasons.js';
import { limitReasons, pauseReasons } from './queue-reasons.js';
import { workerAvailability } from './worker-reasons.js';
import type { PendingReason } from './pending-reason.js';

export interface Explanation {
  readonly state: JobState;
  /** How many ready jobs in the same queue will be assigned first. Undefined unless the job is ready. */
  readonly jobsBefore: number | undefined;
  /** A one-sentence explanation. */
  readonly summary: string;
  /**
   * Every reason why the job can't start, each with a remedy. Empty if nothing blocks the job. Remedies that move the
   * job ahead of other jobs are listed first, and remedies that add capacity last. Applying them all in that order lets
   * the job start, provided that no other job takes the new capacity.
   */
  readonly hindrances: readonly PendingReason[];
}

/**
 * Explains why a job is not running. Returns undefined if `view` doesn't contain the job. `isReachable` tells whether a
 * worker has sent a heartbeat recently. Only the leader knows that, so other coordinators omit the argument, and all
 * workers then count as reachable.
 */
export function explainJob(
  view: JobsView,
  jobId: string,
  isReachable: (workerId: string) => boolean = () => true,
): Explanation | undefined {
  const job = view.job(jobId);
  if (job === undefined) return undefined;
  if (job.parts !== undefined && job.state === 'running') {
    const part = representativeChild(view, jobId, job.parts);
    const { hindrances = [], summary = '' } = (part && explainJob(view, part.jobId, isReachable)) ?? {};
    const held =
      part?.part === undefined || hindrances.length === 0 ? '' : `; ${jobId}.${childName(part.part)}: ${summary}`;
    const progress = progressText(job.parts) + cleanUpText(jobId, job.parts);
    return { state: job.state, jobsBefore: undefined, summary: progress + held, hindrances };
  }
  const hindrances = pendingReasonsOf(view, job, isReachable);
  const jobsBefore = job.state === 'ready' ? (view.readyPlace(jobId)?.jobsBefore ?? 0) : undefined;
  return { state: job.state, jobsBefore, summary: summaryOf(job, hindrances), hindrances };
}

function pendingReasonsOf(
  view: JobsView,
  job: JobRecord,
  isReachable: (workerId: string) => boolean,
): readonly PendingReason[] {
  const place = view.readyPlace(job.jobId);
  if (place === undefined) return [];
  const wait = job.state === 'waiting' ? [waiting(view, job)] : [];
  if (job.parts !== undefined) return wait;
  const limits = limitReasons(view, job, place);
  const { reason, ...availability } = workerAvailability(view, job, isReachable);
  const workers = reason === undefined ? [] : [reason];
  const pause = pauseReasons(view, job);
  const isAlone = [wait, limits, workers, pause].every(({ length }) => length === 0);
  return [...wait, ...orderReasons(view, job, place, availability, isAlone), ...limits, ...workers, ...pause];
}

function waiting(view: JobsView, job: JobRecord): PendingReason {
  const { jobId, waitReason, waitsUntilMs, failedAttempts = 0, lostAttempts, attempts, firing } = job;
  if (waitReason === 'overlap') return overlapping(view, jobId, firing?.scheduleId ?? '');
  const code = waitReason ?? 'delay';
  const message =
    code === 'delay'
      ? 'it was submitted with a delay, or for a later time'
      : attempts.at(-1)?.state === 'lost'
        ? `it waits after ${lostAttempts} lost attempts, the longer the more there are`
        : `it waits after ${failedAttempts} failed attempt${failedAttempts === 1 ? '' : 's'}, as its retry policy says`;
  return { code, message, remedy: `synod job retry ${jobId}`, untilMs: waitsUntilMs };
}

function overlapping(view: JobsView, jobId: string, scheduleId: string): PendingReason {
  const { active } = view.scheduleJobs(scheduleId);
  const [first = ''] = active;
  const others = active.length > 1 ? ` and ${active.length - 1} more` : '';
  return {
    code: 'overlap',
    message: `its schedule ${scheduleId} runs one job at a time: ${first}${others} has to finish first`,
    remedy: `wait for it, or start this one beside it: synod job retry ${jobId}`,
    untilMs: undefined,
  };
}

/** Picks the most informative of the reasons why a job is waiting, for the one-sentence summary. */
function headline(hindrances: readonly PendingReason[]): PendingReason | undefined {
  const [first] = hindrances;
  if (first !== undefined && WAITS.has(first.code)) return first;
  const paused = hindrances.find(({ code }) => code === 'queuePaused');
  return paused ?? hindrances.find(({ code }) => code !== 'ahead') ?? first;
}

const WAITS: ReadonlySet<PendingReason['code']> = new Set(['delay', 'backOff', 'overlap']);

function summaryOf({ state, attempts }: JobRecord, hindrances: readonly PendingReason[]): string {
  const first = headline(hindrances);
  if (first !== undefined) {
    const more = hindrances.length - 1;
    return more === 0 ? first.message : `${first.message}; and ${more} more`;
  }
  switch (state) {
    case 'waiting':
    case 'ready':
      return 'nothing holds it: it is assigned with the next plan';
    case 'assigned':
      return `it is on its way to ${attempts.at(-1)?.workerId ?? 'its worker'}`;
    case 'running':
      return `it runs on ${attempts.at(-1)?.workerId ?? 'its worker'}`;
    default:
      return 'it has ended';
  }
}
