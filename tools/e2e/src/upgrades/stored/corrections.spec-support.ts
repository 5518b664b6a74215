// Reads that later versions answer differently on purpose. Each correction derives today's answer from the release's own.
import type { Reads } from './recording.js';

interface JobRead {
  readonly jobId: string;
  readonly parent?: string;
  readonly state: string;
  readonly revision: string;
  readonly spec: { readonly queue: string };
  readonly skipped?: boolean;
  readonly cancelReason: string;
  readonly parts?: { readonly steps: readonly { readonly state: string }[] };
}

interface QueueRead {
  readonly queue: string;
  readonly revision: string;
  readonly waiting: number;
  readonly ready: number;
  readonly running: number;
  readonly deadLetters: number;
}

/** The level of the only release that counts a started workflow or array among the waiting jobs of its queue. */
const COUNTS_PARENTS_LEVEL = 9;
/** The level of the only release that skips a step because 3.1 is not the text "3.10", and doesn't warn about it. */
const SKIPS_SILENTLY_LEVEL = 12;

/** Returns what today's version must answer, given what a release at this feature level has answered. */
export function corrected(reads: Reads, featureLevel: number): Reads {
  const result = { ...reads };
  const jobs = readsUnder<JobRead>(reads, '/v1/jobs/');
  for (const [path, job] of jobs) {
    const revision = revisionOf(job, jobs.get(`/v1/jobs/${job.parent ?? ''}`));
    result[path] = { ...(featureLevel === SKIPS_SILENTLY_LEVEL ? withWarnings(job) : job), revision };
  }
  for (const [path, queue] of readsUnder<QueueRead>(reads, '/v1/queues/')) {
    if (isEmpty(queue)) {
      // Version 0.1 keeps finished jobs in its state, and so it knows a queue that has nothing else.
      Reflect.deleteProperty(result, path);
    } else if (featureLevel === COUNTS_PARENTS_LEVEL) {
      const parents = [...jobs.values()].filter((job) => job.spec.queue === queue.queue && isStartedParent(job));
      result[path] = { ...queue, waiting: queue.waiting - parents.length };
    }
  }
  return result;
}

/** Since 0.9, a step or array task without a job has a revision: 1 while it waits, and its parent's once it has ended. */
function revisionOf(job: JobRead, parent: JobRead | undefined): string {
  if (job.revision !== '0' || parent === undefined) return job.revision;
  return job.state === 'waiting' ? '1' : parent.revision;
}

function withWarnings(job: JobRead): object {
  const warning = expect.stringContaining('is compared as text') as string;
  if (job.skipped === true) return { ...job, cancelReason: expect.stringContaining(job.cancelReason) as string };
  if (job.parts === undefined) return job;
  const steps = job.parts.steps.map((step) => (step.state === 'skipped' ? { ...step, warning } : step));
  return { ...job, parts: { ...job.parts, steps } };
}

function readsUnder<Read>(reads: Reads, prefix: string): Map<string, Read> {
  return new Map(Object.entries(reads).filter(([path]) => path.startsWith(prefix)) as [string, Read][]);
}

function isEmpty({ revision, waiting, ready, running, deadLetters }: QueueRead): boolean {
  return revision === '0' && waiting + ready + running + deadLetters === 0;
}

function isStartedParent({ parts, state }: JobRead): boolean {
  return parts !== undefined && state === 'running';
}
