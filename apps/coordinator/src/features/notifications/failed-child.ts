import { childName, describeFailedJob, namesOfJob } from '@synod/jobs';
import type { ChildStates, FailedJob, IncidentRecord, JobRecord, JobsView } from '@synod/jobs';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import { shownItem } from '../workflows/index.js';
import type { ReadChildren } from '../workflows/index.js';

export interface FailedChildModules {
  readonly view: Pick<JobsView, 'worker'>;
  readonly findJob: FindJob;
  readonly readChildren: ReadChildren;
}

/** The child job that explains the failure of a workflow or an array. */
export interface FailedChild {
  /** The child job's name within its parent, such as `load`, `17` or `convert.0`. */
  readonly part: string;
  /** The items on the way to the child job, outermost first. */
  readonly items: readonly string[];
  readonly job: FailedJob;
}

/** The most child jobs that are looked up for one message. */
const MAX_LOOKUPS = 100;

/**
 * Finds the child job that explains an incident about a workflow or an array: the first one that failed, or else the
 * first one that was stopped while it ran, as after a timeout. Returns undefined for any other incident. Also returns
 * undefined if the job has been retried since, because its children then describe another run.
 */
export async function failedChildOf(
  modules: FailedChildModules,
  { facts, lastAtMs }: Pick<IncidentRecord, 'facts' | 'lastAtMs'>,
): Promise<FailedChild | undefined> {
  // Only a job without an attempt can be a parent.
  if (facts.job?.workerId !== '') return undefined;
  const parent = await modules.findJob(facts.job.jobId);
  if (parent?.state !== facts.job.state || (parent.finishedAtMs ?? 0) > lastAtMs) return undefined;
  let lookups = 0;
  for await (const { part, items, job } of unsuccessfulChildren(modules, parent)) {
    const attempt = job.attempts.at(-1);
    const hasRun = attempt !== undefined && attempt.assignedAtMs >= (parent.retriedAtMs ?? 0);
    if (hasRun || job.state !== 'cancelled') {
      const host = modules.view.worker(attempt?.workerId ?? '')?.host ?? '';
      return { part, items, job: { ...describeFailedJob(job, host), ...namesOfJob(job.spec) } };
    }
    lookups += 1;
    if (lookups === MAX_LOOKUPS) break;
  }
  return undefined;
}

/** Yields the failed children, or the cancelled ones if none has failed. A child's own children come before it. */
async function* unsuccessfulChildren(
  modules: FailedChildModules,
  parent: JobRecord,
): AsyncGenerator<{ readonly part: string; readonly items: readonly string[]; readonly job: JobRecord }> {
  if (parent.parts === undefined) return;
  const reader = modules.readChildren(parent, parent.parts);
  for (const index of unsuccessfulIndexes(parent, reader.states)) {
    const job = await reader.at(index);
    const part = job.part === undefined ? String(index) : childName(job.part);
    const item = shownItem(parent, index);
    const items = item === undefined ? [] : [item];
    for await (const inner of unsuccessfulChildren(modules, job))
      yield { part: `${part}.${inner.part}`, items: [...items, ...inner.items], job: inner.job };
    yield { part, items, job };
  }
}

/** Steps with allowed failures explain a workflow that has succeeded, and never one that has failed. */
function* unsuccessfulIndexes({ state: parentState, parts }: JobRecord, states: ChildStates): Generator<number> {
  const allowed = new Set(
    parts?.notes.filter((note) => (note.allowedFailures ?? note.innerFailures) !== undefined).map(({ index }) => index),
  );
  if (parentState === 'succeeded' && allowed.size > 0) return yield* allowed;
  const allowedCount = [...allowed].filter((index) => states.get(index) === 'failed').length;
  const wanted = states.counts.failed > allowedCount ? 'failed' : 'cancelled';
  for (const { from, length, state } of states.runs()) {
    if (state !== wanted) continue;
    for (let index = from; index < from + length; index += 1) if (!allowed.has(index)) yield index;
  }
}
