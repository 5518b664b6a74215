import {
  comparisonsOf,
  graphOf,
  isNested,
  MAX_CONDITION_CHARACTERS,
  MAX_ITEMS,
  PARAMETERS_ROOT,
  parseCondition,
  parseResultPath,
  stagesOf,
  visibleLabels,
} from '@synod/jobs';
import type { ArraySpec, InnerSpec, JobSpec, Step, WorkflowTask } from '@synod/jobs';
import type { WireJobSpec, WireStep } from '@synod/wire';
import {
  ARRAY_MAX_SIZE,
  LABELS_MAX,
  NEEDS_MAX,
  NESTING_MAX_LEVELS,
  RESULT_MAX_BYTES,
  STEP_NAME_MAX_CHARACTERS,
  STEPS_MAX,
} from '@synod/wire';
import { refuseParameters } from './parameters.js';
import { checkOptions } from '../specs/option-rules.js';
import { integer, messageReader } from '../validation/reader.js';
import { PATH_RULE, USE_DESCRIPTION } from '../validation/rules.js';
import { boundOfSteps, encodeStepsAhead } from '../formats/spec-bytes.js';
import { checkNestedStep, stepsReadByParameters, withBoundedFanOut } from './nested-workflows.js';
import { CopiedBytes, stepInheritance } from './step-inheritance.js';
import { stepsIn } from './wire-steps.js';
import { pathOf, shown, Violations } from '../validation/violations.js';

/**
 * Reads the job spec of a workflow step. `isLoop` is true for a `forEach` step, which runs as an array job with one
 * task for each item of a list.
 */
export type StepJobReader = (wire: WireJobSpec, prefix: string, violations: Violations, isLoop: boolean) => JobSpec;

const NAME_RULE = {
  maxCharacters: STEP_NAME_MAX_CHARACTERS,
  pattern: /^[A-Za-z0-9][\w-]*$/,
  form: `ASCII: a letter or digit, then letters, digits, "_" or "-" ${USE_DESCRIPTION}`,
  required: true,
};
const CONDITION_RULE = { maxCharacters: MAX_CONDITION_CHARACTERS };
export const NEEDED_ENDS: readonly string[] = ['succeeded', 'ran', 'failed', 'finished', 'watched'];
const MAX_SHOWN_STEPS = 10;
/** Inheriting this many variables takes about as long as reading a step. */
const VARIABLES_PER_STEP = 25;

const upToSize = integer({ min: 0, max: ARRAY_MAX_SIZE });
export const readArraySpec = messageReader<ArraySpec>('ArraySpec', {
  size: upToSize,
  maxRunning: upToSize,
  maxFailed: upToSize,
});

/** Reads the workflow of the job spec `wire`. The result is valid only if no violations were added. */
export function readWorkflowTask(
  wire: WireJobSpec,
  prefix: string,
  violations: Violations,
  readJob: StepJobReader,
): WorkflowTask {
  const read = readAhead.get(wire) ?? readAtOnce(wire, readJob);
  violations.addAll(pathOf(prefix, 'workflow'), read.violations);
  return { kind: 'workflow', steps: read.steps };
}

interface ReadSteps {
  readonly steps: readonly Step[];
  /** The problems of the steps. Their paths are relative to the workflow. */
  readonly violations: Violations;
}

const readAhead = new WeakMap<WireJobSpec, ReadSteps>();

/**
 * Reads a workflow's steps ahead of time, so that a later {@link readWorkflowTask} of the same `wire` is fast. The
 * generator yields how much it has just done, where 1 is the work of reading a step, to let the caller run other work.
 */
export function* readEachStep(wire: WireJobSpec, readJob: StepJobReader): Generator<number, void> {
  const read = yield* readOutermostSteps(wire, readJob);
  readAhead.set(wire, read);
  if (read.violations.any) return;
  // The size check needs both results, which are cached.
  for (const prepare of [boundOfSteps, encodeStepsAhead]) {
    prepare(read.steps);
    yield passOver(read.steps);
  }
}

/** The work of one pass over steps that have been read. It takes about a tenth of the time of reading them. */
function passOver(steps: readonly Step[]): number {
  return steps.length / 10;
}

function readAtOnce(wire: WireJobSpec, readJob: StepJobReader): ReadSteps {
  const reading = readOutermostSteps(wire, readJob);
  let progress = reading.next();
  while (!progress.done) progress = reading.next();
  return progress.value;
}

function* readOutermostSteps(wire: WireJobSpec, readJob: StepJobReader): Generator<number, ReadSteps> {
  const violations = new Violations();
  const problem = problemOfNesting(wire);
  if (problem !== undefined) {
    violations.add('', 'steps', problem);
    return { steps: [], violations };
  }
  const read = yield* readSteps(wire, readJob, new CopiedBytes());
  return read.violations.any ? read : { ...read, steps: withBoundedFanOut(read.steps, read.violations) };
}

/** Checks the depth and the size of a definition with nested workflows, before any work is spent on its steps. */
function problemOfNesting(wire: WireJobSpec): string | undefined {
  let count = 0;
  let level = stepsIn(wire);
  for (let depth = 0; level.length > 0; depth += 1) {
    if (depth > NESTING_MAX_LEVELS)
      return `have workflows more than ${NESTING_MAX_LEVELS} levels deep: flatten one level`;
    count += level.length;
    if (depth > 0 && count > STEPS_MAX)
      return `are more than ${STEPS_MAX} at all levels together: use forEach for alike steps`;
    level = level.flatMap((step) => stepsIn(step?.job));
  }
  return undefined;
}

function* readSteps(wire: WireJobSpec, readJob: StepJobReader, copied: CopiedBytes): Generator<number, ReadSteps> {
  const violations = new Violations();
  const given = wire.workflow?.steps ?? [];
  if (given.length === 0) violations.add('', 'steps', 'is empty: give at least one');
  const wires = violations.messages('', 'steps', given, STEPS_MAX) as readonly WireStep[];
  const inherit = stepInheritance(wire, copied, violations);
  const steps: Step[] = [];
  const names = new Set(wires.map(({ name }) => name));
  const stepWork = 1 + Object.keys(wire.workflow?.env ?? {}).length / VARIABLES_PER_STEP;
  for (const [index, wireStep] of wires.entries()) {
    const { job: own, description } = wireStep;
    const job = own && inherit(description ? { ...own, description } : own);
    if (job?.workflow) readAhead.set(job, yield* readSteps(job, readJob, copied));
    const step = readStep(wireStep, job, `steps[${index}]`, violations, readJob, names);
    if (step !== undefined) steps.push(step);
    yield stepWork;
  }
  for (const check of [checkNames, checkCycles]) {
    if (violations.any) break;
    check(steps, '', violations);
    yield passOver(steps);
  }
  return { steps, violations };
}

/** `wireJob` is the step's job with what it inherits, and `siblings` has the names of all steps of its workflow. */
function readStep(
  wire: WireStep,
  wireJob: WireJobSpec | null,
  prefix: string,
  violations: Violations,
  readJob: StepJobReader,
  siblings: ReadonlySet<string>,
): Step | undefined {
  const name = violations.text(prefix, 'name', wire.name, NAME_RULE);
  const when = violations.text(prefix, 'when', wire.when, CONDITION_RULE);
  const forEach = violations.text(prefix, 'for_each', wire.forEach, PATH_RULE);
  const items = violations
    .list(prefix, 'items', wire.items, MAX_ITEMS)
    .map((item, index) => violations.text(prefix, `items[${index}]`, item, { maxCharacters: RESULT_MAX_BYTES }));
  const needs = {
    ...impliedNeeds(when, forEach, siblings.has(PARAMETERS_ROOT), prefix, violations),
    ...violations.map(prefix, 'needs', wire.needs, STEPS_MAX, (_, end) =>
      NEEDED_ENDS.includes(end) ? undefined : `must be succeeded, ran, failed, finished or watched, not ${shown(end)}`,
    ),
  };
  if ((when !== '' || forEach !== '') && Object.values(needs).includes('watched'))
    violations.add(prefix, 'needs', 'has watched, so when and for_each might lack their results: use a later step');
  const isLoop = forEach !== '' || items.length > 0;
  if (forEach !== '' && items.length > 0) violations.add(prefix, 'items', 'is given together with for_each: keep one');
  if (!wireJob) {
    violations.add(prefix, 'job', 'is missing: give a command, a request, a handler or a workflow');
    return undefined;
  }
  if (wireJob.onFailure)
    violations.add(prefix, 'job.on_failure', `is not for steps: add a step with needs: {${name}: failed}`);
  if (!wireJob.workflow)
    refuseParameters(wireJob, `${prefix}.job`, 'declare parameters for the whole workflow', violations);
  if (isLoop && wireJob.broadcast) violations.add(prefix, 'job.broadcast', 'is given together with forEach: keep one');
  const job = readJob(wireJob, `${prefix}.job`, violations, isLoop) as InnerSpec;
  const step: Step = {
    name,
    job,
    needs,
    ...(when === '' ? {} : { when }),
    ...(forEach === '' ? {} : { forEach }),
    ...(items.length === 0 ? {} : { items }),
    ...(wire.always ? { always: true } : {}),
    ...(wire.allowFailure ? { allowFailure: true } : {}),
  };
  if (!isNested(step)) return step;
  checkNestedStep(step, siblings, prefix, violations);
  const read = stepsReadByParameters(step, siblings);
  if (read.length > 0 && Object.values(needs).includes('watched'))
    violations.add(prefix, 'needs', 'has watched, so its parameters might lack their results: use a later step');
  return { ...step, needs: { ...Object.fromEntries(read.map((name) => [name, 'succeeded'])), ...needs } };
}

/**
 * A step implicitly depends on the steps whose results its `when` and `forEach` expressions read. `params` names the
 * parameters instead, unless the workflow has a step of that name.
 */
function impliedNeeds(
  when: string,
  forEach: string,
  hasParamsStep: boolean,
  prefix: string,
  violations: Violations,
): Step['needs'] {
  const needed = [...stepsInCondition(when, prefix, violations)];
  const path = parseResultPath(forEach.slice(0, PATH_RULE.maxCharacters));
  if (path !== undefined) needed.push(path.step);
  else if (forEach !== '') {
    violations.add(prefix, 'for_each', `must name a result, such as "extract.files", not ${shown(forEach)}`);
  }
  const steps = needed.filter((step) => hasParamsStep || step !== PARAMETERS_ROOT);
  return Object.fromEntries(steps.map((step) => [step, 'succeeded']));
}

function stepsInCondition(when: string, prefix: string, violations: Violations): readonly string[] {
  // A condition that is too long has been reported already.
  if (when === '' || when.length > CONDITION_RULE.maxCharacters) return [];
  const condition = parseCondition(when);
  if (condition.kind !== 'invalid') return comparisonsOf(condition).map(({ step }) => step);
  violations.add(prefix, 'when', condition.problem);
  return [];
}

function checkNames(steps: readonly Step[], prefix: string, violations: Violations): void {
  const names = new Set<string>();
  for (const [index, { name }] of steps.entries()) {
    if (names.has(name)) violations.add(prefix, `steps[${index}].name`, `appears twice: rename one ${name}`);
    names.add(name);
  }
  const known = listed([...names], ', ');
  let count = 0;
  for (const [index, { needs }] of steps.entries()) {
    for (const name of Object.keys(needs)) {
      count += 1;
      if (!names.has(name))
        violations.add(prefix, `steps[${index}]`, `needs ${shown(name)}, which is no step: there are ${known}`);
    }
  }
  if (count > NEEDS_MAX)
    violations.add(
      prefix,
      'steps',
      `have ${count} needs; at most ${NEEDS_MAX} are allowed: put a step between large groups`,
    );
}

/**
 * Adds a violation if the steps' dependencies form a cycle. `stagesOf` sorts the steps by dependency, and omits every
 * step that is in a cycle or depends on one. To find the cycle, start at an omitted step and follow dependencies on
 * other omitted steps until a step repeats.
 */
function checkCycles(steps: readonly Step[], prefix: string, violations: Violations): void {
  const graph = graphOf(steps);
  const stages = stagesOf(graph);
  if (stages.size === steps.length) return;
  const way = new Set<number>();
  let at = steps.findIndex((_, index) => !stages.has(index));
  for (; !way.has(at); at = graph.before[at]?.find((index) => !stages.has(index)) as number) way.add(at);
  const cycle = [...way, at].slice([...way].indexOf(at)).map((index) => steps[index]?.name ?? '');
  violations.add(prefix, `steps[${at}].needs`, `make a cycle, ${listed(cycle, ' needs ')}: remove one of these needs`);
}

function listed(names: readonly string[], between: string): string {
  return (names.length > MAX_SHOWN_STEPS ? [...names.slice(0, MAX_SHOWN_STEPS), '…'] : names).join(between);
}

/**
 * Checks the `size` of a job array. With `forEach` or `broadcast`, the size is derived automatically and must be left
 * out. Any other array must give its size.
 */
export function checkArray(
  { array, broadcast }: JobSpec,
  isLoop: boolean,
  prefix: string,
  violations: Violations,
): void {
  const isSizeDerived = isLoop || broadcast === true;
  if (array === undefined || isSizeDerived === (array.size === 0)) return;
  violations.add(
    prefix,
    'array.size',
    isSizeDerived ? 'follows from forEach or broadcast: leave it out' : `must be from 1 to ${ARRAY_MAX_SIZE}`,
  );
}

/**
 * Rejects settings such as `retry` and `resources` on a workflow itself. They belong on its steps, because only the
 * steps run on workers.
 */
export function checkWorkflow(
  spec: JobSpec,
  steps: readonly Step[],
  prefix: string,
  violations: Violations,
  isStep: boolean,
): void {
  const { array: _, ...withoutArray } = spec;
  // The `array` of a step limits its items.
  checkOptions('workflow', isStep ? withoutArray : spec, prefix, violations);
  const keySteps = steps.filter(({ job }) => job.keep?.freesKey).map(({ name }) => name);
  if (keySteps.length > 1)
    violations.add(prefix, 'workflow.steps', `have keep.frees_key in ${listed(keySteps, ', ')}: give it to one step`);
  if (keySteps.length === 1 && spec.uniqueForMs === undefined)
    violations.add(prefix, 'unique_for_ms', `is missing, but step ${keySteps[0]} frees a reserved key: give it too`);
  for (const [field, name] of [
    ['labels', 'labels'],
    ['worker_labels', 'workerLabels'],
  ] as const) {
    const own = visibleLabels(spec[name]);
    if (Object.keys(own).length === 0) continue;
    const crowded = stepWithTooManyLabels(steps, name, own);
    if (crowded !== undefined)
      violations.add(prefix, field, `are more than ${LABELS_MAX} with those of step ${crowded.name}: remove some`);
  }
}

function stepWithTooManyLabels(
  steps: readonly Step[],
  field: 'labels' | 'workerLabels',
  inherited: JobSpec['labels'],
): Step | undefined {
  return steps.find(({ job }) => {
    const labels = { ...inherited, ...visibleLabels(job[field]) };
    if (Object.keys(labels).length > LABELS_MAX) return true;
    return job.task.kind === 'workflow' && stepWithTooManyLabels(job.task.steps, field, labels) !== undefined;
  });
}
