// An approval that was skipped has let the run go on, like one that was given. This file finds the steps that decided so.
import { asksForApproval, graphOf, isNested, pathsReadBy, progressAt } from '@synod/jobs';
import type { Progress, Step } from '@synod/jobs';
import type { SlicedWork } from '../../kernel/slices.js';

/** What a workflow has done with its approvals, at any level. */
interface Skips {
  /** Whether it has gone without one. */
  readonly hasSkipped: boolean;
  /** Maps the name of each step that has decided so to the name of the approval. */
  readonly gates: ReadonlyMap<string, string>;
}

/**
 * Finds the steps whose result or success made the workflow skip an approval, directly or by skipping a step that the
 * approval needs to have run. A nested step counts if it contains such a step, and so do the steps from which it gets its
 * items and parameters. Maps the name of each such step to the name of the approval.
 */
export function* gatesOfSkippedApprovals(run: Progress, steps: readonly Step[]): SlicedWork<Skips['gates']> {
  return (yield* skipsOf(run, steps)).gates;
}

function* skipsOf(workflow: Progress, steps: readonly Step[]): SlicedWork<Skips> {
  const { states } = workflow.parts;
  const { indexOf } = graphOf(steps);
  const gates = new Map<string, string>();
  // Maps a step that went without an approval to that approval. The second loop also visits the entries that it adds.
  const skipped = new Map<number, string>();
  for (const [index, step] of steps.entries()) {
    if (!asksForApproval(step.job)) continue;
    if (states.get(index) === 'skipped') {
      skipped.set(index, step.name);
    } else if (isNested(step)) {
      const { hasSkipped, hasGate } = yield* skipsInside(workflow, index);
      if (hasSkipped) skipped.set(index, `an approval in ${step.name}`);
      if (hasGate) gates.set(step.name, 'an approval in it');
    }
  }
  for (const [at, approval] of skipped) {
    const step = steps[at] as Step;
    const hasRun = states.get(at) !== 'skipped';
    const needed = hasRun
      ? []
      : Object.keys(step.needs).filter((name) => ['ran', 'failed'].includes(step.needs[name] ?? ''));
    const read = pathsReadBy(step).flatMap((path) => (hasRun && path.use === 'when' ? [] : path.step));
    for (const name of [...read, ...needed]) {
      const index = indexOf.get(name);
      if (index === undefined) continue;
      if (states.get(index) === 'skipped') skipped.set(index, approval);
      else if (step.needs[name] === 'failed' || read.includes(name)) gates.set(name, approval);
    }
    yield 1 + needed.length;
  }
  return { hasSkipped: skipped.size > 0, gates };
}

/** Looks into the child job at `index`, which is a nested workflow, or a step whose items are workflows. */
function* skipsInside(
  outer: Progress,
  index: number,
): SlicedWork<{ readonly hasSkipped: boolean; readonly hasGate: boolean }> {
  const inner = progressAt(outer, [index]);
  // A success without progress had no items, or no room to record which approvals were asked for.
  if (inner === undefined) return { hasSkipped: outer.parts.states.get(index) === 'succeeded', hasGate: false };
  const { steps, states } = inner.parts;
  yield states.size;
  if (steps.length > 0) {
    const { hasSkipped, gates } = yield* skipsOf(inner, steps);
    return { hasSkipped, hasGate: gates.size > 0 };
  }
  let hasSkipped = false;
  for (let item = 0; item < states.size; item += 1) {
    const skips = yield* skipsInside(inner, item);
    if (skips.hasGate) return skips;
    hasSkipped ||= skips.hasSkipped;
  }
  return { hasSkipped, hasGate: false };
}
