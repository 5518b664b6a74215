// Finds the mistakes in a job that are certain, and so make a job file invalid. Exports use these rules too, so nothing
// here may need Node.
import type { JobSpec, StepSpec } from '@synod/client';
import { ignoresFailedLines, WORKFLOW_ITEMS_MAX, type StepOrder } from '@synod/wire/browser';
import { errorAt, type Finding } from './finding.js';

/** Matches the inside of a shell's test, such as `-f lock` or `a = b`. */
const SHELL_TEST = /^-[a-zA-Z] | (?:!?=|-(?:eq|ne|lt|le|gt|ge)) /;

/** Looks at a job's own command, without those of its steps and its on-failure job. */
export function commandErrors({ exec }: JobSpec): Finding[] {
  if (exec === undefined) return [];
  if (ignoresFailedLines(exec)) {
    const instead = 'write script: in place of exec:, or begin with set -e to stop there, or with set +e to go on';
    return [errorAt(['exec'], `has an exec of several lines, which goes on after a line fails: ${instead}`)];
  }
  // YAML reads `exec: [ -f lock ]` as a list with one word, and so as a program named `-f lock`.
  if (exec.args?.length || !SHELL_TEST.test(exec.command)) return [];
  const instead = "for the shell's test, put the whole command in quotes, with its brackets";
  return [errorAt(['exec'], `runs a program named "${exec.command}": ${instead}`)];
}

/** `order` has the steps of the step's workflow. */
export function orderErrors(step: StepSpec, order: StepOrder): Finding[] {
  const errors: Finding[] = [];
  const overtaken = order.stepsOvertakenBy(step);
  if (overtaken.length > 0) {
    const instead = `add needs: [${overtaken.join(', ')}] to run it last, or needs: [] to run it first`;
    errors.push(errorAt(['always'], `has always but needs no step, so it runs first: ${instead}`));
  }
  const contradiction = order.contradictionIn(step);
  if (contradiction !== undefined) {
    const { failed, cancelled } = contradiction;
    const text = `never runs, because it needs ${failed} to fail, which cancels ${cancelled}: write ${cancelled}: finished`;
    errors.push(errorAt(['needs'], text));
  }
  const source = order.failedSourceOf(step);
  if (source !== undefined) {
    const text = `needs ${source} to fail and reads its result, but a failed step has none: remove one of the two`;
    errors.push(errorAt(['needs'], text));
  }
  const read = order.uncollectedReadOf(step);
  if (read !== undefined) {
    const text = `reads the results of ${read.step}, but an array of more than ${WORKFLOW_ITEMS_MAX} tasks collects none: use fewer tasks, or a store`;
    errors.push(errorAt([read.key], text));
  }
  return errors;
}
