import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ShownJob } from '@synod/contracts';
import { graphOf, hasEntries, stagesOf, stepsOf } from '@synod/jobs';
import type { AttemptRecord, JobRecord } from '@synod/jobs';
import { isChildName } from '../../workflows/index.js';
import type { ReadChildren } from '../../workflows/index.js';

/**
 * Where a child job is within the workflow or array whose output is read, with one position for each level. A position
 * is the rank of a workflow step in {@link readingOrder}, or the index of an array task.
 */
export type ChildPath = readonly number[];

/** A child job that has no children of its own. */
export interface Child {
  readonly path: ChildPath;
  /** For each position in `path`, the number of child jobs at that level. */
  readonly sizes: readonly number[];
  /** The name under which users address the child job, such as `load`, `17` or `each.2.load`. */
  readonly name: string;
  readonly job: ShownJob;
}

export interface Walk {
  readonly backwards?: boolean;
  /**
   * Returns the first wanted position at or beyond `position`, in the direction of the walk, among the children of the
   * job at the path `within`.
   */
  readonly skipTo: (position: number, within: ChildPath) => number;
}

/** How many child jobs are looked up before yielding to the event loop. */
const CHILDREN_PER_TURN = 100;

/**
 * Yields the child jobs of a workflow or an array in reading order. A child that has children is replaced by them, at
 * any depth. Children that have not been created yet are left out. Only one child of each level is held in memory.
 */
export function walkChildren(
  readChildren: ReadChildren,
  outermost: JobRecord,
  { backwards = false, skipTo }: Walk,
): AsyncGenerator<Child> {
  let lookups = 0;
  async function* childrenOf({ path, sizes, name, job: parent }: Child): AsyncGenerator<Child> {
    if (parent.parts === undefined) return;
    const reader = readChildren(parent, parent.parts);
    const steps = stepsOf(parent.spec);
    const order = readingOrder(parent);
    const { size } = reader.states;
    for (
      let position = skipTo(backwards ? size - 1 : 0, path);
      position >= 0 && position < size;
      position = skipTo(position + (backwards ? -1 : 1), path)
    ) {
      const index = order[position] ?? position;
      if (reader.states.get(index) === 'waiting') continue;
      const ownName = steps[index]?.name ?? String(index);
      const child = {
        path: [...path, position],
        sizes: [...sizes, size],
        name: path.length === 0 ? ownName : `${name}.${ownName}`,
        job: await reader.at(index),
      };
      if (child.job.parts?.size && mayHaveRun(child.job)) yield* childrenOf(child);
      else yield child;
      lookups += 1;
      if (lookups % CHILDREN_PER_TURN === 0) await nextTurn();
    }
  }
  return childrenOf({ path: [], sizes: [], name: '', job: outermost });
}

/** A nested workflow that never had a job lists its steps too, and a cancelled run may have thousands of those. */
function mayHaveRun({ jobId, part, attemptsNotKept }: ShownJob): boolean {
  return !isChildName(jobId) || attemptsNotKept === true || part?.previous !== undefined;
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
