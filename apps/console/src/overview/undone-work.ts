import { path } from '../api/paths.js';
import { ignoreRefusal } from '../api/problem.js';
import { read } from '../api/requests.js';
import type { Explanation, Job, JobList } from '../api/types.js';
import { DAY_MS } from '../text/durations.js';
import { counted } from '../text/format.js';

/** A finished job leaves the overview after this time, because nothing records a repair that was done by hand. */
const SHOWN_FOR_MS = 7 * DAY_MS;
const LIST_PATH = '/v1/jobs?needsAttention=true&view=summary';
/** This page is small, because each job's reason costs a request. */
const HELD_UP_PATH = `${LIST_PATH}&states=ready&states=waiting&pageSize=5`;
const FINISHED_PATH = `${LIST_PATH}&states=succeeded&states=failed&states=cancelled&pageSize=100`;

interface UndoneJob {
  readonly job: Job;
  readonly kind: 'heldUp' | 'unfinished' | 'unread';
  /** Continues a sentence that begins with the job's title. */
  readonly text: string;
}

export interface UndoneWork {
  readonly jobs: readonly UndoneJob[];
  readonly hasMore: boolean;
}

/** Finds the jobs that are held up, and the jobs that have recently left a clean-up, a handler or messages behind. */
export async function readUndoneWork(stop: AbortSignal): Promise<UndoneWork> {
  const [heldUp, finished] = await Promise.all([read<JobList>(HELD_UP_PATH, stop), read<JobList>(FINISHED_PATH, stop)]);
  const explained = await Promise.all(heldUp.jobs.map((job) => describeHeldUp(job, stop)));
  const recent = finished.jobs.filter(({ finishedAtMs }) => Date.now() - Number(finishedAtMs) < SHOWN_FOR_MS);
  return {
    jobs: [...explained.filter((it) => it !== undefined), ...recent.map(describeFinished)],
    hasMore: Boolean(heldUp.nextPageToken || finished.nextPageToken),
  };
}

/** Returns undefined if nothing holds the job back: every clean-up is ready for a moment before it gets a worker. */
async function describeHeldUp(job: Job, stop: AbortSignal): Promise<UndoneJob | undefined> {
  const explanation = await read<Explanation>(path`/v1/jobs/${job.jobId}/explain`, stop).catch(ignoreRefusal);
  const reason = explanation?.hindrances[0];
  return reason && { job, kind: 'heldUp', text: `can’t ${job.cleanUp ? 'clean up' : 'go on'}: ${reason.message}` };
}

function describeFinished(job: Job): UndoneJob {
  if (job.overtakenBy) return { job, kind: 'unfinished', text: `was still running when ${job.overtakenBy} went on` };
  if (job.cleanUp) return { job, kind: 'unfinished', text: 'ended without finishing its clean-up' };
  const unread = counted(job.journal?.unreadCount ?? 0, 'unread message');
  return { job, kind: 'unread', text: `with the key ${job.spec?.uniqueKey} succeeded with ${unread}` };
}
