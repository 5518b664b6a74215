// Deliberate bugs that the tests must catch, in the order of workflow steps and array tasks (pitfall P25), and in
// counting workers' resources (pitfall P26).
import { edit, mutant } from '../mutant.mjs';
import { FUZZER, tests, testsNamed, WORKFLOWS } from '../places.mjs';

const jobs = (file) => `libs/jobs/src/${file}`;
const UNIT = tests('libs/jobs', 'workflows/', 'resources.spec');
const quiet = [testsNamed('libs/jobs', 'runs a chain in order', 'workflows/')];

/** Returns an edit after which a cancelled nested workflow ends at once, if `condition` holds. */
function endingAtOnce(condition) {
  const anchor = "if (job.state === 'waiting' || job.state === 'ready') {";
  const isNested = "job.part !== undefined && job.spec.task.kind === 'workflow'";
  return edit(jobs('life-cycle/cancel.ts'), anchor, anchor.replace(') {', ` || (${isNested} && ${condition})) {`));
}

export const WORKFLOW_MUTANTS = [
  mutant({
    id: 'p25-first-need-is-enough',
    title: 'a step starts as soon as one of its dependencies has finished',
    quietBecause: 'in a chain each step has one dependency',
    edits: [
      edit(
        jobs('model/storage/children-entry.ts'),
        'before.map(({ length }) => length)',
        'before.map(({ length }) => Math.min(1, length))',
      ),
    ],
    dies: [WORKFLOWS, UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-skipped-counts-as-failed',
    title: 'steps that depend on a skipped step are cancelled',
    quietBecause: 'nothing is skipped',
    edits: [edit(jobs('features/workflows/decide-step.ts'), " || state === 'skipped';", ';')],
    dies: [WORKFLOWS, UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-failure-reaches-one-step',
    title: 'a step runs although one of its dependencies was cancelled',
    quietBecause: 'no step fails',
    edits: [
      edit(
        jobs('features/workflows/decide-step.ts'),
        "state === 'succeeded' || state === 'skipped'",
        "state !== 'failed'",
      ),
    ],
    dies: [WORKFLOWS, UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-retry-leaves-steps-behind',
    title: 'a retry does not run the steps that depend on the failed steps',
    quietBecause: 'no workflow is retried',
    edits: [edit(jobs('life-cycle/retry-selection.ts'), 'reachable(behind, chosen)', 'new Set(chosen)')],
    dies: [WORKFLOWS, UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-image-forgets-results',
    title: 'after a restart, results of earlier steps are gone',
    quietBecause: 'no coordinator restarts',
    edits: [
      edit(
        jobs('model/storage/children-entry.ts'),
        'for (const note of record?.notes ?? []) this.note(note.index, note);',
        "for (const note of record?.notes ?? []) this.note(note.index, { ...note, result: '' });",
      ),
    ],
    dies: [WORKFLOWS, UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-max-failed-one-late',
    title: 'an array keeps running after reaching maxFailed',
    quietBecause: 'no index fails',
    edits: [
      edit(jobs('features/workflows/advance-parents.ts'), 'failedBefore >= maxFailed', 'failedBefore > maxFailed'),
    ],
    dies: [WORKFLOWS, UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-stopped-step-counts-as-allowed',
    title: 'a cancelled workflow succeeds if the step that was stopped has allowFailure',
    quietBecause: 'no step is allowed to fail',
    edits: [edit(jobs('model/tables/jobs/parents.ts'), ' && !this.willCancel(job))', ')')],
    dies: [UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-allowed-items-ignore-the-stop',
    title: 'a step takes the items that its workflow’s timeout has cancelled for allowed failures',
    quietBecause: 'no step is allowed to fail',
    edits: [
      edit(jobs('features/workflows/fatal-failures.ts'), 'isStopping(array) || parents.willCancel(array)', 'false'),
    ],
    dies: [UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-retry-overlooks-allowed-failures',
    title: 'the retry of a workflow that has succeeded with failures runs all steps again',
    quietBecause: 'no step is allowed to fail',
    edits: [edit(jobs('life-cycle/retry-selection.ts'), ' || parts.containsAllowedFailure(index)', '')],
    dies: [UNIT],
    quiet,
  }),
  mutant({
    id: 'p25-nested-workflow-ends-first',
    title: 'a cancelled nested workflow ends before its steps have stopped',
    quietBecause: 'nothing is cancelled',
    edits: [endingAtOnce('!withoutGrace')],
    dies: [WORKFLOWS],
    quiet,
  }),
  mutant({
    id: 'p25-forced-nested-workflow-ends-first',
    title: 'a nested workflow that is cancelled by force ends before its steps have stopped',
    quietBecause: 'nothing is cancelled by force',
    edits: [endingAtOnce('withoutGrace')],
    dies: [FUZZER],
    quiet,
  }),
  mutant({
    id: 'p25-inner-always-steps-left-out',
    title: 'a cancelled nested workflow doesn’t run its steps with always',
    quietBecause: 'nothing is cancelled',
    edits: [
      edit(
        jobs('features/workflows/advance-parents.ts'),
        'parts.stop(entry.timeMs);',
        'if (parent.part === undefined) parts.stop(entry.timeMs); else parts.close();',
      ),
    ],
    dies: [WORKFLOWS],
    quiet,
  }),
  mutant({
    id: 'p25-retry-repeats-inner-steps',
    title: 'a plain retry starts a failed nested workflow from the top',
    quietBecause: 'no workflow is retried',
    edits: [
      edit(
        jobs('life-cycle/retry-children.ts'),
        'resetSteps(spec, parts, selection); return',
        'resetSteps(spec, parts, { fromTop: true }); return',
      ),
    ],
    dies: [WORKFLOWS],
    quiet,
  }),
  mutant({
    id: 'p25-item-forgets-its-steps',
    title: 'after a retry, an item that is a workflow repeats the steps that had succeeded',
    quietBecause: 'no workflow is retried',
    edits: [
      edit(
        jobs('features/workflows/create-children.ts'),
        'resumeTasks(parts, index, job);',
        'parts.forgetTasks(index);',
      ),
    ],
    dies: [WORKFLOWS],
    quiet,
  }),
  mutant({
    id: 'p25-masked-result-is-assigned',
    title: 'an assignment carries a result in which a secret was masked',
    quietBecause: 'no result contains a secret',
    edits: [edit(jobs('features/workflows/child-input.ts'), 'masked.length === 0 ?', 'masked.length >= 0 ?')],
    dies: [tests('libs/jobs', 'masked-results.spec')],
    quiet,
  }),
  mutant({
    id: 'p26-proposals-hold-nothing',
    title: 'the planner does not reserve resources for proposed assignments, and apply trusts the planner',
    quietBecause: 'one job is planned at a time',
    edits: [
      edit(jobs('features/jobs/assign-jobs.ts'), ', worker.held)', ')'),
      edit('libs/scheduling/src/planner.ts', 'add(proposed, queue, resources,', 'add(proposed, queue, undefined,'),
    ],
    dies: [WORKFLOWS, UNIT],
    quiet,
  }),
  mutant({
    id: 'p26-image-holds-nothing',
    title: 'attempts restored from a checkpoint hold no resources',
    quietBecause: 'no coordinator restarts',
    edits: [
      edit(
        jobs('model/tables/workers/worker-entry.ts'),
        'this.held = withResources(this.held, job.spec.resources, 1); this.allowance',
        'this.allowance',
      ),
    ],
    dies: [WORKFLOWS, UNIT],
    quiet,
  }),
  mutant({
    id: 'p26-gpus-by-count',
    title: 'an attempt’s GPU index is the number of GPUs in use, whether or not that GPU is free',
    quietBecause: 'attempts end in the reverse order of their starts',
    edits: [edit(jobs('model/tables/workers/worker-entry.ts'), 'if (!taken.has(index))', 'if (index >= taken.size)')],
    dies: [WORKFLOWS, UNIT],
    quiet,
  }),
  mutant({
    id: 'p26-apply-trusts-planner',
    title: 'apply does not check resources again',
    quietBecause: 'the planner sees all assignments',
    edits: [edit(jobs('features/jobs/assign-jobs.ts'), ', worker.held)', ')')],
    dies: [UNIT],
    quiet,
  }),
];
