import type { ShownJob } from '@synod/contracts';
import { graphOf, hasEntries, stagesOf, stepsOf } from '@synod/jobs';
import type { AttemptRecord, JobRecord } from '@synod/jobs';
import type { ReadChildren } from '../../workflows/index.js';

/** Where a child job is within the workflow or array whose output is read. */
export interface ChildPath {
  /** The rank of a workflow step in {@link readingOrder}, or the index of an array task. */
  readonly rank: number;
  /** The index of the task, if the child job is a task of a step with `forEach`, `array` or `broadcast`. */
  readonly task?: number | undefined;
}

/** A child job that has no children of its own. */
export interface Child extends ChildPath {
  /** The name under which users address the child job, such as `load`, `17` or `convert.0`. */
  readonly name: string;
  readonly job: ShownJob;
  /** The number of tasks in the child job's step. Set together with `task`. */
  readonly tasks?: number;
}

export interface Walk {
  readonly backwards?: boolean;
  /**
   * Returns the first wanted position at or beyond `position`, in the direction of the walk. The position is a rank if
   * `rank` is undefined, and otherwise a task of the step with that rank.
   */
  readonly skipTo: (position: number, rank: number | undefined) => number;
}

/** How many child jobs are looked up before yielding to the event loop. */
const CHILDREN_PER_TURN = 100;

/**
 * Yields the child jobs of a workflow or an array in reading order. A step that has tasks is replaced by its tasks.
 * Children that have not been created yet are left out. Only one child is held in memory at a time.
 */
export async function* walkChildren(readChildren: ReadChildren, parent: JobRecord, walk: Walk): AsyncGenerator<Child> {
  const steps = stepsOf(parent.spec);
  for await (const { position: rank, index, job } of childrenOf(readChildren, parent, walk, undefined)) {
    const name = steps[index]?.name ?? String(index);
    const tasks = job.parts?.size ?? 0;
    if (tasks === 0) {
      yield { rank, name, job };
      continue;
    }
    for await (const task of childrenOf(readChildren, job, walk, rank))
      yield { rank, task: task.index, tasks, name: `${name}.${task.index}`, job: task.job };
  }
}

async function* childrenOf(
  readChildren: ReadChildren,
  parent: JobRecord,
  { backwards = false, skipTo }: Walk,
  rank: number | undefined,
): AsyncGenerator<{ readonly position: number; readonly index: number; readonly job: JobRecord }> {
  if (parent.parts === undefined) return;
  const reader = readChildren(parent, parent.parts);
  const order = readingOrder(parent);
  const { size } = reader.states;
  let lookups = 0;
  for (
    let position = skipTo(backwards ? size - 1 : 0, rank);
    position >= 0 && position < size;
    position = skipTo(position + (backwards ? -1 : 1), rank)
  ) {
    const index = order[position] ?? position;
    if (reader.states.get(index) === 'waiting') continue;
    yield { position, index, job: await reader.at(index) };
    lookups += 1;
    if (lookups % CHILDREN_PER_TURN === 0) await new Promise((resolve) => setImmediate(resolve));
  }
}

/** Returns the indexes of a workflow's steps, each after the steps that it depends on. Empty for an array. */
function readingOrder({ spec }: JobRecord): readonly number[] {
  return [...stagesOf(graphOf(stepsOf(spec)))]
    .sort(([left, leftStage], [right, rightStage]) => leftStage - rightStage || left - right)
    .map(([index]) => index);
}

/**
 * Returns the numbers of the attempts whose output is shown as a child job's output, oldest first. That is the latest
 * attempt, or all kept attempts of a handler with durable steps, which continues in a new attempt after each wait.
 * Attempts whose records show that they wrote nothing are left out, so that no worker needs to be asked.
 */
export function attemptsWithOutput({ attempts, journal }: JobRecord): number[] {
  const shown = isDurable(journal) ? attempts : attempts.slice(-1);
  return shown.filter(mayHaveOutput).map(({ attempt }) => attempt);
}

function isDurable(journal: JobRecord['journal']): boolean {
  return hasEntries(journal) || journal?.restarts !== undefined;
}

function mayHaveOutput({ end }: AttemptRecord): boolean {
  return end === undefined || end.outcome === 'lost' || end.stdoutTail !== '' || end.stderrTail !== '';
}

/** Whether the record no longer keeps some of the attempts whose output would be shown. */
export function lacksShownAttempts({ attempts, attemptsNotKept, journal }: ShownJob): boolean {
  return attemptsNotKept === true || (isDurable(journal) && (attempts[0]?.attempt ?? 1) > 1);
}
