// Refuses what a job file would be refused for. Only the builder does so, because a plain spec is also the form in
// which a stored job comes back, and that must be accepted again.
import { comparedPathProblem, ignoresFailedLines, StepOrder, WORKFLOW_ITEMS_MAX } from '@synod/wire';
import { invalid } from '../convert/checks.js';
import type { StepSpec } from '../generated/api-types.js';
import type { JobSpec } from '../types.js';

/** The keys of a step for which the builder's checks can be turned off. */
export type IgnoredKey = 'exec' | 'retry' | 'needs' | 'when' | 'forEach' | 'with';

/** A step as it was given to the builder. Its `needs` are undefined if they were left out. */
export interface BuiltStep extends Omit<StepSpec, 'needs'> {
  readonly needs: StepSpec['needs'] | undefined;
  readonly ignore?: readonly IgnoredKey[] | undefined;
}

interface Mistake {
  readonly key: IgnoredKey;
  readonly text: string;
}

/** @throws SynodClientError `invalidArgument` for the first step that would certainly lose work, or do it wrongly */
export function refuseMistakes(steps: readonly BuiltStep[], onFailure: JobSpec | undefined): void {
  const order = new StepOrder(steps);
  const byName = new Map(steps.map((step) => [step.name, step]));
  for (const step of steps) {
    const overtaken = order.stepsOvertakenBy(step).map((name) => `'${name}'`);
    if (overtaken.length > 0) {
      const instead = `add needs: [${overtaken.join(', ')}] to run it last, or needs: [] to run it first`;
      throw invalid('needs', `of ${step.name} is missing, so the step runs first although it has always: ${instead}`);
    }
    const problem = comparedPathProblem(step, byName);
    if (problem !== undefined && !step.ignore?.includes('when')) throw invalid('when', `of ${step.name} ${problem}`);
    const mistake = [...jobMistakes(step.job), ...orderMistakes(step, order)].find(
      ({ key }) => !step.ignore?.includes(key),
    );
    if (mistake === undefined) continue;
    const { key, text } = mistake;
    throw invalid(key, `of ${step.name} ${text}. If it is meant as it stands, give the step ignore: ['${key}']`);
  }
  const [mistake] = jobMistakes(onFailure);
  if (mistake !== undefined) throw invalid(`onFailure.${mistake.key}`, mistake.text);
}

function jobMistakes(job: JobSpec | undefined): Mistake[] {
  if (!job) return [];
  const mistakes = jobMistakes(job.onFailure);
  if (job.exec && ignoresFailedLines(job.exec)) {
    const instead = 'use script(…), or begin with set -e to stop there, or with set +e to go on';
    mistakes.push({ key: 'exec', text: `gives a shell several lines, which goes on after a line fails: ${instead}` });
  }
  if (job.retry?.maxAttempts === 0) {
    mistakes.push({ key: 'retry', text: 'has maxAttempts 0, which means 3 tries: write 1 for no retry, or 3' });
  }
  return mistakes;
}

function orderMistakes(step: BuiltStep, order: StepOrder): Mistake[] {
  const mistakes: Mistake[] = [];
  const contradiction = order.contradictionIn(step);
  if (contradiction !== undefined) {
    const { failed, cancelled } = contradiction;
    const text = `is never met, because a failure of ${failed} cancels ${cancelled}: write ${cancelled}: 'finished'`;
    mistakes.push({ key: 'needs', text });
  }
  const source = order.failedSourceOf(step);
  if (source !== undefined) {
    const text = `asks ${source} to fail, but a failed step has no result to read: remove one of the two`;
    mistakes.push({ key: 'needs', text });
  }
  const read = order.uncollectedReadOf(step);
  if (read !== undefined) {
    const text = `reads the results of ${read.step}, but an array of more than ${WORKFLOW_ITEMS_MAX} tasks collects none: use fewer tasks, or a store`;
    mistakes.push({ key: read.key, text });
  }
  return mistakes;
}
