// Checks a request to mark steps as succeeded, so that a refusal can say what to do. The state machine checks the marks
// again, and fails a step whose `when`, `forEach` or input files need a marked step.
import { RequestRefusedError } from '@synod/contracts';
import {
  earlierSteps,
  isMarkedSucceeded,
  isWorkflow,
  missingInputOf,
  missingInputText,
  OUTCOMES_SUFFIX,
  problemOfMarks,
  resetChildren,
  resultFilesNamedBy,
  resultIndexOf,
  stepsOf,
  toleratesFailureOf,
} from '@synod/jobs';
import type { ChildrenEntry, JobRecord, MarkProblem, RetryJob, Step } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import { runInSlices } from '../../kernel/slices.js';
import type { SlicedWork } from '../../kernel/slices.js';
import { isFinal } from '../../kernel/state/job-lookup.js';
import { invalid } from './corrected-retry.js';
import { keptProgress } from './retry-scope.js';
import { indexesOf, listed } from './step-names.js';

type Selection = Pick<RetryJob, 'part' | 'item' | 'extraSteps' | 'markedSteps'>;

/** The audit record of a retry names all of its marked steps. */
const MAX_MARKED_STEPS = 100;

/**
 * Returns the command that also marks the named steps. Steps that are marked already are left out. If all are, the
 * request is a repetition, and is refused so that nothing runs twice.
 */
export function withMarks(job: JobRecord | undefined, command: RetryJob, names: readonly string[]): RetryJob {
  if (names.length === 0) return command;
  if (names.length > MAX_MARKED_STEPS) throw invalid('mark_succeeded', `must name at most ${MAX_MARKED_STEPS} steps`);
  const { jobId } = command;
  if (job === undefined) throw new RequestRefusedError({ code: 'jobUnknown', jobId });
  // The retry of a finished child job has become one of its parent, so this child is unfinished.
  if (job.part !== undefined) throw notEnded(job.part.parent);
  if (stepsOf(job.spec).length === 0) {
    throw invalid('mark_succeeded', `is only for the steps of a workflow, and ${jobId} is not a workflow`);
  }
  // Only a finished run has the progress of its nested workflows.
  if (command.within !== undefined && !isFinal(job)) throw notEnded(jobId);
  const { parts } = keptProgress(job, command.within ?? []);
  const markedSteps = indexesOf(parts.steps, 'mark_succeeded', [...new Set(names)]).filter(
    (index) => !isMarkedSucceeded(parts.noteOf(index), parts.states.get(index)),
  );
  if (markedSteps.length === 0) {
    throw unfit(`Nothing was changed, because these steps of ${jobId} are already marked: ${listed(names)}.`);
  }
  if (!isFinal(job)) throw notEnded(jobId);
  // The checks of the marks hold only for this revision of the workflow.
  return { ...command, ifRevision: command.ifRevision ?? job.revision, markedSteps };
}

/** Throws if the command can't mark its steps, or if a step that then runs needs what a marked step hasn't produced. */
export async function checkMarks(workflow: JobRecord, command: RetryJob): Promise<void> {
  if (command.markedSteps === undefined) return;
  const { within = [], ...selection } = command;
  const run = { ...workflow, spec: command.corrected ?? workflow.spec };
  const { parts } = keptProgress(run, within);
  const problem = problemOfMarks(parts, selection);
  if (problem !== undefined) throw unfit(problemText(parts, problem));
  await checkReaders(run, within, selection);
}

/** Checks the steps of the workflow at `within`, and those further out if it returns the result of a marked step. */
async function checkReaders(run: JobRecord, within: readonly number[], selection: Selection): Promise<void> {
  const { spec, parts } = keptProgress(run, within);
  resetChildren(spec, parts, selection);
  const lack = await runInSlices(findLack(parts));
  if (lack !== undefined) {
    throw unfit(
      `Step ${lack.step} ${lack.need}, but a marked step has no result and no output files. Do ${lack.step} by hand and mark it too, or add --file with a definition in which it doesn't need them.`,
    );
  }
  if (within.length === 0 || !selection.markedSteps?.some((index) => index === resultIndexOf(spec))) return;
  const isItem = !isWorkflow(keptProgress(run, within.slice(0, -1)).spec);
  const outer = within.slice(0, isItem ? -2 : -1);
  await checkReaders(run, outer, { markedSteps: [within[outer.length] as number] });
}

function problemText({ steps, states }: ChildrenEntry, problem: MarkProblem): string {
  const { name } = steps[problem.index] as Step;
  if (problem.kind === 'upstreamRetried') {
    const upstream = (steps[problem.upstream] as Step).name;
    return `Step ${name} can't be marked, because it depends on ${upstream}, which this retry runs again. If that step has failed and was done by hand, mark it too. Otherwise let it run first.`;
  }
  if (problem.kind === 'alsoRetried') {
    return `Step ${name} can't both run again and be marked: name it either with --from or with --mark-succeeded.`;
  }
  const outcome = states.get(problem.index) === 'skipped' ? 'was skipped' : 'has succeeded';
  return `Step ${name} ${outcome}, and only a failed or cancelled step can be marked.`;
}

/** Finds a step that is still to run, and is seen to need the result or the outputs of a marked step. */
function* findLack(parts: ChildrenEntry): SlicedWork<{ readonly step: string; readonly need: string } | undefined> {
  for (const [index, { name, needs }] of parts.steps.entries()) {
    if (parts.states.get(index) !== 'waiting') continue;
    const missing = missingInputOf(parts, index);
    const need = missing === undefined ? missingResultFile(parts, index) : missingInputText(missing);
    if (need !== undefined) return { step: name, need };
    yield 1 + Object.keys(needs).length;
  }
  return undefined;
}

/** A shell goes on after it fails to read a file, so a command that names a missing result may succeed without it. */
function missingResultFile(parts: ChildrenEntry, index: number): string | undefined {
  const step = parts.steps[index] as Step;
  const { task } = step.job;
  if (task.kind !== 'exec') return undefined;
  const files = resultFilesNamedBy(task);
  if (files.size === 0) return undefined;
  for (const earlier of earlierSteps(parts.steps, index)) {
    const marked = parts.steps[earlier] as Step;
    if (!parts.isMarkedWithoutResult(earlier) || toleratesFailureOf(step, marked)) continue;
    if (files.has(marked.name) || files.has(marked.name + OUTCOMES_SUFFIX))
      return `reads $SYNOD_RESULTS/${marked.name}`;
    if (files.has(undefined)) return `may read the result of ${marked.name} from $SYNOD_RESULTS`;
  }
  return undefined;
}

function notEnded(jobId: string): Error {
  return unfit(
    `A step can be marked only after its workflow has ended. To wait for that, run: synod job wait ${jobId}. To stop a step first, run: synod job cancel ${jobId}.STEP`,
  );
}

function unfit(message: string): Error {
  return apiError('JOB_STATE_UNFIT', message);
}
