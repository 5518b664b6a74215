import type { AppliedEntry, JobRecord, JobsView } from '@synod/jobs';

/** Classes of ready jobs that are looked at for one answer, at most. */
const MAX_CLASSES = 10_000;

/** The jobs that ended with this entry, which has just been applied. */
export function endedJobs({ events, retired }: AppliedEntry, view: Pick<JobsView, 'job'>): readonly JobRecord[] {
  const ended: JobRecord[] = [];
  let retiredById: ReadonlyMap<string, JobRecord> | undefined;
  for (const event of events) {
    if (event.type !== 'jobFinished') continue;
    retiredById ??= new Map(retired.map((job) => [job.jobId, job]));
    const job = retiredById.get(event.jobId) ?? view.job(event.jobId);
    if (job?.finishedAtMs !== undefined) ended.push(job);
  }
  return ended;
}

/** From when the job could run: its submission, its time, or its retry by hand. */
function dueAtMs({ spec, submittedAtMs, retriedAtMs }: JobRecord): number {
  return retriedAtMs ?? Math.max(spec.runAtMs ?? 0, submittedAtMs + (spec.delayMs ?? 0));
}

/** Until it was given to a worker; undefined when it never was. */
export function waitMs(job: JobRecord): number | undefined {
  const dueMs = dueAtMs(job);
  const first = job.attempts.find(({ assignedAtMs }) => assignedAtMs >= dueMs);
  return first && first.assignedAtMs - dueMs;
}

/** Of its last attempt; undefined when that never started. */
export function durationMs({ attempts }: JobRecord): number | undefined {
  const last = attempts.at(-1);
  if (last?.startedAtMs === undefined || last.finishedAtMs === undefined) return undefined;
  return Math.max(0, last.finishedAtMs - last.startedAtMs);
}

/** For how long a ready job could have run already. */
export function readyForMs(job: JobRecord | undefined, nowMs: number): number {
  if (job === undefined) return 0;
  return Math.max(0, nowMs - Math.max(dueAtMs(job), job.attempts.at(-1)?.finishedAtMs ?? 0));
}

/** By queue: the longest wait of the jobs that are next. */
export function headWaitsMs(view: Pick<JobsView, 'readyClasses' | 'job'>, nowMs: number): ReadonlyMap<string, number> {
  const waits = new Map<string, number>();
  let visited = 0;
  for (const readyClass of view.readyClasses()) {
    if ((visited += 1) > MAX_CLASSES) break;
    const { queue } = readyClass;
    waits.set(queue, Math.max(waits.get(queue) ?? 0, readyForMs(view.job(readyClass.first().jobId), nowMs)));
  }
  return waits;
}
