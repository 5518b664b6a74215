import type { ObservedPod, PodSync } from '@synod/contracts';
import { splitBySize } from '@synod/base';
import { afterQuota } from '@synod/jobs';
import type { ActiveAttempt, AttemptReport, Command, JobsView } from '@synod/jobs';

type PodsView = Pick<JobsView, 'worker' | 'job' | 'activeAttempts'>;
type PodNote = Extract<Command, { type: 'notePods' }>['pods'][number];

/** What follows from a launcher's list of pods. */
export interface PodChanges {
  /** These must be applied in this order, because a pod's status can be noted only until its job ends. */
  readonly commands: readonly Command[];
  /** The launcher's attempts that need a pod. */
  readonly unlaunched: readonly ActiveAttempt[];
}

/** The most items in one log command. */
export const MAX_PODS_PER_COMMAND = 100;

const NO_REASON = 'Kubernetes names no problem: check its volumes, and that pods can reach the coordinators';

/** Compares what a launcher sees with the state. Any launcher may report on a pod that has claimed its attempt. */
export function podChanges(view: PodsView, { workerId, incarnation, pods }: PodSync, nowMs: number): PodChanges {
  const byName = new Map(pods.map((pod) => [pod.name, pod]));
  const reports: AttemptReport[] = [];
  const unlaunched: ActiveAttempt[] = [];
  for (const attempt of view.activeAttempts(workerId)) {
    const report = endOfUnclaimed(attempt, byName.get(attempt.pod?.name ?? ''), nowMs);
    if (report !== undefined) reports.push(report);
    else if (attempt.pod?.name === '') unlaunched.push(attempt);
  }
  const notes = pods.flatMap((pod) => noteOf(view, workerId, pod));
  const commands: Command[] = [
    ...inChunks(notes).map((chunk) => ({ type: 'notePods', pods: chunk }) as const),
    ...inChunks(reports).map((chunk) => ({ type: 'reportAttempts', workerId, incarnation, reports: chunk }) as const),
    ...pods.flatMap((pod) => endOfClaimed(view, pod)),
  ];
  return { commands, unlaunched };
}

/** The state machine ignores this report if the pod claims the attempt first. A lost attempt is taken back at no cost. */
function endOfUnclaimed(
  attempt: ActiveAttempt,
  pod: ObservedPod | undefined,
  nowMs: number,
): AttemptReport | undefined {
  const { name = '', startByMs = 0, status = '' } = attempt.pod ? afterQuota(attempt.pod, nowMs) : {};
  if (attempt.cancelRequested) return reportOf(attempt, 'cancelled', 'cancelled before it started');
  if (pod?.outcome === 'failed') return reportOf(attempt, 'failed', `its pod can't start: ${pod.status}`);
  if (nowMs > startByMs) {
    return reportOf(attempt, 'failed', `its pod did not start in time: ${pod?.status || status || NO_REASON}`);
  }
  if (attempt.evicting) return reportOf(attempt, 'lost', 'drained');
  if (pod?.outcome !== undefined)
    return reportOf(attempt, 'lost', `its pod ended before the job started: ${pod.status}`);
  const hasVanished = name !== '' && pod === undefined;
  return hasVanished ? reportOf(attempt, 'lost', 'its pod was deleted before the job started') : undefined;
}

/** Only a job that has certainly stopped runs again. A pod that has merely vanished keeps its job for its lease. */
function endOfClaimed(view: PodsView, { name, outcome, status }: ObservedPod): Command[] {
  const worker = outcome === undefined ? undefined : view.worker(name);
  if (worker?.pod?.claimedBy === undefined) return [];
  const isInterrupted = worker.pod.interruption !== undefined;
  if (outcome === 'abandoned' && !isInterrupted) return [];
  const { workerId, incarnation } = worker;
  const message = outcome === 'failed' || isInterrupted ? status : `its pod ended without a report: ${status}`;
  const reports = view
    .activeAttempts(name)
    .map((attempt) => reportOf(attempt, outcome === 'failed' ? 'failed' : 'lost', message || 'it gave no reason'));
  const commands: Command[] = reports.length === 0 ? [] : [{ type: 'reportAttempts', workerId, incarnation, reports }];
  // An abandoned pod may still be sending its output.
  if (outcome !== 'abandoned') commands.push({ type: 'closeWorker', workerId, incarnation, cause: 'left' });
  return commands;
}

function noteOf(view: PodsView, launcherId: string, pod: ObservedPod): PodNote[] {
  const { name, status } = pod;
  const known = pod.disrupted ? view.worker(name)?.pod : undefined;
  if (known !== undefined && !known.disrupted) return [{ name, status, disrupted: true }];
  const note = { name, status, ...(pod.quota && { quota: pod.quota }) };
  return hasNewStatus(view, launcherId, note) ? [note] : [];
}

/**
 * Whether the note changes what is recorded about its pod. An empty status doesn't replace the pod's last problem,
 * which best explains a missed start deadline, unless the pod's wait for a quota has ended.
 */
function hasNewStatus(view: PodsView, launcherId: string, { name, status, quota }: PodNote): boolean {
  const jobId = view.worker(name)?.pod?.jobId;
  const job = jobId === undefined ? undefined : view.job(jobId);
  if (job === undefined || job.finishedAtMs !== undefined) return false;
  const { pod, workerId } = job.attempts.find((attempt) => attempt.pod?.name === name) ?? {};
  // Only the pod's own launcher knows whether its Secret waits for a quota.
  if (pod === undefined || (workerId !== launcherId && (pod.quota ?? quota) !== undefined)) return false;
  return pod.quota?.name !== quota || (status !== '' && pod.status !== status);
}

function reportOf(
  { jobId, attempt, fencingToken }: ActiveAttempt,
  outcome: 'failed' | 'cancelled' | 'lost',
  message: string,
): AttemptReport {
  const end = { outcome, message, exitCode: undefined, signal: '', result: '', stdoutTail: '', stderrTail: '' };
  return { jobId, attempt, fencingToken, startedAtMs: undefined, finishedAtMs: undefined, end };
}

function inChunks<Item>(items: readonly Item[]): (readonly Item[])[] {
  return [...splitBySize(items, MAX_PODS_PER_COMMAND, () => 1)];
}
