// A pod is a worker for one attempt (ADR 0102). It is added when its launcher asks for its credential, gets the attempt
// when it claims it, and is removed when it is closed. `closeActiveAttempt` removes a pod that has claimed nothing.
import { refersTo } from '../../life-cycle/attempt-ref.js';
import type { CommandEnvelope } from '../../model/commands/commands.js';
import type { AddPods, ClaimPod, NotePods } from '../../model/commands/pod-commands.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import { MAX_EXCUSED_LOSSES } from '../../model/records/options.js';
import { afterQuota, awaitsPod } from '../../model/records/workers/pod.js';
import type { PodWorker } from '../../model/records/workers/pod.js';
import type { AttemptEntry } from '../../model/storage/attempt-entry.js';
import type { WorkerEntry } from '../../model/tables/workers/worker-entry.js';
import { loseAttempt, lostEnd } from '../../life-cycle/lose-attempt.js';
import { mustAttemptStop } from '../../model/records/jobs/phase.js';

const CLAIM_REFUSED: StoredReply = { type: 'refused', refusal: { code: 'claimRefused' } };

export function addPods(state: JobsState, { workerId, pods }: AddPods): StoredReply {
  for (const { name, credentialHash, ...ref } of pods) {
    const job = state.jobs.find(ref.jobId);
    const attempt = job?.activeAttempt;
    if (job === undefined || attempt?.workerId !== workerId || !refersTo(ref, attempt)) continue;
    if (attempt.pod?.name !== '' || name === '' || state.workers.get(name) !== undefined) continue;
    attempt.pod = { ...attempt.pod, name };
    state.jobs.touch(job);
    // With this description, the pod fits no job.
    const abilities = { labels: {}, capacity: 1, runsExec: false, handlers: [] };
    state.workers.addPod(
      { workerId: name, incarnation: 0, ...abilities, version: '', host: '' },
      { launcherId: workerId, jobId: job.jobId, credentialHash, claimedBy: undefined, endedAtMs: undefined },
    );
  }
  return { type: 'podsRecorded' };
}

export function claimPod(
  state: JobsState,
  entry: EntryContext,
  { workerId, incarnation, host }: ClaimPod,
  { origin }: CommandEnvelope,
): StoredReply {
  const worker = state.workers.get(workerId);
  if (worker?.pod === undefined) return CLAIM_REFUSED;
  const { pod } = worker;
  const isFirst = pod.claimedBy === undefined;
  if (isFirst ? !takeAttempt(state, entry, worker, pod) : pod.claimedBy !== incarnation) return CLAIM_REFUSED;
  state.workers.setPod(worker, { ...pod, claimedBy: incarnation });
  const registeredAtMs = isFirst ? entry.timeMs : worker.registeredAtMs;
  state.workers.goOnline(worker, { ...worker.description, incarnation, host }, origin.nodeId, registeredAtMs);
  for (const job of worker.activeJobs) {
    const attempt = job.activeAttempt as AttemptEntry;
    if (attempt.workerIncarnation === incarnation) continue;
    attempt.workerIncarnation = incarnation;
    state.jobs.touch(job);
  }
  entry.events.push({ type: 'workerChanged', workerId, incarnation, state: 'online', isPod: true });
  return { type: 'agentSessionOpened' };
}

/** Moves the attempt from the launcher to the pod. Returns false if the attempt must not start any more. */
function takeAttempt(state: JobsState, entry: EntryContext, worker: WorkerEntry, pod: PodWorker): boolean {
  const job = state.jobs.find(pod.jobId);
  const attempt = job?.activeAttempt;
  if (job === undefined || attempt?.pod?.name !== worker.workerId || state.hold !== undefined) return false;
  const isCancelled = mustAttemptStop(job) || state.parents.willCancel(job);
  const claimed = { ...afterQuota(attempt.pod, entry.timeMs), status: '' };
  if (isCancelled || attempt.evicting || entry.timeMs > claimed.startByMs) return false;
  state.workers.get(pod.launcherId)?.removeActive(job);
  state.workers.suspects.remove(pod.launcherId, job);
  state.activeByQueue.remove(job.spec.queue, pod.launcherId);
  attempt.pod = claimed;
  state.jobs.moveAttempt(job, attempt, worker.workerId);
  worker.addActive(job);
  state.activeByQueue.add(job.spec.queue, worker.workerId);
  return true;
}

export function notePods(state: JobsState, { timeMs }: EntryContext, { pods }: NotePods): StoredReply {
  for (const { name, status, disrupted, quota } of pods) {
    const worker = state.workers.get(name);
    if (worker?.pod === undefined) continue;
    if (disrupted) state.workers.setPod(worker, { ...worker.pod, disrupted });
    const job = state.jobs.find(worker.pod.jobId);
    const attempt = job?.attempts.find(({ pod }) => pod?.name === name);
    if (job === undefined || attempt?.pod === undefined || FINAL_JOB_STATES.has(job.state)) continue;
    attempt.pod = { ...afterQuota(attempt.pod, timeMs), status };
    if (quota !== undefined && awaitsPod(attempt))
      attempt.pod = { ...attempt.pod, quota: { name: quota, sinceMs: timeMs } };
    const launcher = state.workers.get(attempt.workerId)?.description.launcher;
    // Kubernetes evicts from a dead node only after minutes, so a disrupted pod's replacement gets the whole timeout.
    if (disrupted && launcher !== undefined && attempt.attempt <= MAX_EXCUSED_LOSSES)
      attempt.pod = { ...attempt.pod, startByMs: timeMs + launcher.startTimeoutMs };
    state.jobs.touch(job);
  }
  return { type: 'podsRecorded' };
}

/** Removes a pod, which ends its credential. Its attempt is lost if it is still active. */
export function closePod(state: JobsState, entry: EntryContext, worker: WorkerEntry): StoredReply {
  const { workerId, incarnation } = worker;
  for (const job of [...worker.activeJobs]) {
    entry.subject = job;
    loseAttempt(state, entry, job, { end: lostEnd(`its pod ${workerId} is gone`) });
  }
  state.workers.removePod(workerId);
  entry.events.push({ type: 'workerChanged', workerId, incarnation, state: 'left', isPod: true });
  return { type: 'workerClosed' };
}
