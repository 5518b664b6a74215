import type { JobSpec, Parameter, Task, WorkflowTask } from '@synod/jobs';
import {
  featureLabels,
  featureOfLabel,
  filterSecrets,
  labelsForSecrets,
  MAX_TASK_SECRETS_BYTES,
  namedSecretsOf,
  neededFeatures,
  namesSecretFiles,
  CHILD_JOBS_LABEL,
  resolveParameters,
  SECRETS_LABEL,
  withInputs,
} from '@synod/jobs';
import {
  JOBS_TOO_LARGE,
  NEEDS_PARTS_LABEL,
  writeExecTask,
  writeHandlerTask,
  writeHttpTask,
  writeJobSpec,
  writeWaitTask,
} from '@synod/wire';
import type { WireJobSpec, WireJobSpecInput } from '@synod/wire';
import { checkAlias, refuseAliases } from './aliases.js';
import { constraints, wantedResources } from './demands.js';
import { executionModes } from '../enums.js';
import { readExecTask } from './exec-task.js';
import { readHandlerTask, readLargeHandlerTask } from './handler-task.js';
import { readHttpTask } from './http-task.js';
import {
  DEFAULT_QUEUE,
  DELAY_MAX_MS,
  KILL_GRACE_DEFAULT_MS,
  KILL_GRACE_MAX_MS,
  LOST_AFTER_DEFAULT_MS,
  LOST_AFTER_MAX_MS,
  LOST_AFTER_MIN_MS,
  LOST_ATTEMPTS_DEFAULT,
  LOST_ATTEMPTS_MAX,
  NEEDS_SECRETS_LABEL,
  ON_FAILURE_ENV_MAX,
  ON_FAILURE_HEADERS_MAX,
  ON_FAILURE_LABELS_MAX,
  PAYLOAD_MAX_BYTES,
  PRIORITY_MAX,
  TIMEOUT_MAX_MS,
} from '@synod/wire';
import { SPEC_MAX_BYTES, WORKFLOW_MAX_BYTES } from '../limits.js';
import { withoutInheritedContainer } from './on-failure-image.js';
import { checkOptions } from './option-rules.js';
import { checkLimitKeys } from '../workflows/limit-key-paths.js';
import { checkReferences } from '../workflows/parameter-references.js';
import { hasParameters, readSubmittedParameters, refuseParameters } from '../workflows/parameters.js';
import { isPlacementOpen, readPlacement } from './placement.js';
import { checkPoll, readPollPolicy } from './poll-policy.js';
import { inside, integer, messageReader, orNone, span, text, time, whenSet, enumValue } from '../validation/reader.js';
import { readRetryPolicy } from './retry-policy.js';
import {
  DESCRIPTION_RULE,
  labels,
  LIMIT_KEY_RULE,
  PATH_RULE,
  PLACEMENT_KEY_RULE,
  QUEUE_RULE,
  UNIQUE_KEY_RULE,
} from '../validation/rules.js';
import { readNestedTask, refuseNestedFields } from '../workflows/nested-workflows.js';
import { parameterToWire, specParametersToWire } from '../workflows/run-inputs.js';
import { checkWait, readWaitTask } from '../workflows/signals.js';
import { specBytes, specBytesBound } from '../formats/spec-bytes.js';
import { onFailureInheritance } from '../workflows/step-inheritance.js';
import { pathOf, Violations } from '../validation/violations.js';
import {
  checkArray,
  checkWorkflow,
  readArraySpec,
  readEachStep,
  readWorkflowTask,
} from '../workflows/workflow-task.js';
import type { StepJobReader } from '../workflows/workflow-task.js';
import { readKeepPolicy } from './keep-policy.js';

/**
 * Validates a job spec from a request and fills in its defaults. Throws `invalidRequest`, listing every invalid field.
 * `field` is the prefix for the field paths in that error. The result shares its maps and lists with `wire`, so the
 * caller must not modify `wire` afterwards.
 */
export function jobSpecFromWire(wire: WireJobSpec, field = 'spec'): JobSpec {
  const violations = new Violations();
  const spec = readJobSpec(wire, field, violations);
  violations.throwIfAny();
  return spec;
}

/**
 * Returns the default values for the jobs of a queue. Each default comes from the queue's settings, or else from the
 * cluster's settings. The default placement policy is not included: it is looked up later, when the job is assigned to
 * a worker.
 */
export interface SpecDefaults {
  (queue: string): Pick<JobSpec, 'lostAfterMs'>;
  /** Decides the advice for a payload that is too large. Absent if the cluster is unknown. */
  readonly hasValueStore?: () => boolean;
}

const CLUSTER_DEFAULT = { lostAfterMs: LOST_AFTER_DEFAULT_MS };
export const CLUSTER_DEFAULTS: SpecDefaults = () => CLUSTER_DEFAULT;

type Writable<Type> = { -readonly [Key in keyof Type]: Type[Key] };
type Apart = 'task' | 'placement' | 'placementOptions' | 'ownPlacement' | 'onFailure' | 'inputs';

const readFields = messageReader<Omit<JobSpec, Apart>>(
  'JobSpec',
  {
    queue: text(QUEUE_RULE, DEFAULT_QUEUE),
    labels,
    workerLabels: (value, violations, prefix, field) =>
      labels(without(NEEDS_PARTS_LABEL, without(NEEDS_SECRETS_LABEL, value)), violations, prefix, field),
    placementKey: text(PLACEMENT_KEY_RULE),
    mode: enumValue(executionModes, 'oneLiveHolder'),
    // An unset value becomes 0 here. `readJobSpec` later replaces that 0 with the queue's default.
    lostAfterMs: integer({ min: LOST_AFTER_MIN_MS, max: LOST_AFTER_MAX_MS, unit: 'ms', fallback: 0 }),
    startToCloseTimeoutMs: integer({ min: 0, max: TIMEOUT_MAX_MS, unit: 'ms' }),
    // 0 means "send SIGKILL immediately", so the default applies only when the field is unset.
    killGraceMs: whenSet(integer({ min: 0, max: KILL_GRACE_MAX_MS, unit: 'ms' }), KILL_GRACE_DEFAULT_MS),
    maxLostAttempts: integer({ min: 1, max: LOST_ATTEMPTS_MAX, fallback: LOST_ATTEMPTS_DEFAULT }),
    priority: orNone(integer({ min: -PRIORITY_MAX, max: PRIORITY_MAX })),
    delayMs: orNone(span(DELAY_MAX_MS)),
    runAtMs: time,
    expiresAtMs: time,
    scheduleToStartTimeoutMs: orNone(span(DELAY_MAX_MS)),
    retry: inside(readRetryPolicy),
    poll: inside(readPollPolicy),
    keep: inside(readKeepPolicy),
    limitKey: orNone(text(LIMIT_KEY_RULE)),
    limitKeyFrom: orNone(text(PATH_RULE)),
    uniqueKey: orNone(text(UNIQUE_KEY_RULE)),
    alias: orNone(text(UNIQUE_KEY_RULE)),
    description: orNone(text(DESCRIPTION_RULE)),
    maxDelayMs: orNone(span(DELAY_MAX_MS)),
    uniqueForMs: orNone(span(DELAY_MAX_MS)),
    cleanUpTimeoutMs: orNone(span(DELAY_MAX_MS)),
    array: inside(readArraySpec),
    resources: wantedResources,
    constraints,
  },
  [
    'exec',
    'handler',
    'http',
    'workflow',
    'wait',
    'placement',
    'placementOptions',
    'onFailure',
    'params',
    'paramValues',
    'limitKeyInherited',
  ],
);

/**
 * Validates and converts a job spec, like {@link jobSpecFromWire}, but doesn't throw. Each problem is added to
 * `violations`, and the result is valid only if no problem was added. `within` is given if the spec belongs to a
 * workflow step or an `onFailure` job. A step's `isLoop` is true if the step runs once for each item of a list.
 * `scheduleParameters` are those of the job's schedule.
 */
export function readJobSpec(
  wire: WireJobSpec,
  prefix: string,
  violations: Violations,
  defaults: SpecDefaults = CLUSTER_DEFAULTS,
  within?: { readonly isLoop: boolean } | 'onFailure',
  scheduleParameters?: readonly Parameter[],
): JobSpec {
  const step = within === 'onFailure' ? undefined : within;
  const isLoop = step?.isLoop ?? false;
  const given = readTask(wire, prefix, violations, defaults);
  const isNested = given.kind === 'workflow' && step !== undefined;
  const task = isNested ? readNestedTask(wire, given, prefix, violations) : given;
  const fields = readFields(wire, prefix, violations);
  const lostAfterMs = fields.lostAfterMs || defaults(fields.queue).lostAfterMs;
  // Object.assign is faster than a spread here: on Node 20 a spread takes microseconds for each added property.
  const spec: Writable<JobSpec> = Object.assign(fields, readPlacement(wire, prefix, violations), { task, lostAfterMs });
  const onFailure = wire.onFailure
    ? readOnFailure(onFailureInheritance(wire.onFailure, wire), prefix, violations, defaults)
    : undefined;
  if (onFailure !== undefined) spec.onFailure = onFailure;
  const secretLabels = labelsForSecrets(task);
  if (secretLabels !== undefined) spec.workerLabels = { ...spec.workerLabels, ...secretLabels };
  const features = neededFeatures(task, fields.startToCloseTimeoutMs);
  if (features.length > 0) spec.workerLabels = { ...spec.workerLabels, ...featureLabels(features) };
  const own = !isNested && hasParameters(wire) ? readSubmittedParameters(wire, prefix, violations) : undefined;
  const declared = scheduleParameters ?? own?.declared;
  checkOptions('job', spec, prefix, violations);
  checkPoll(spec, prefix, violations);
  checkOptions(step === undefined ? 'notStep' : 'step', spec, prefix, violations);
  checkArray(spec, isLoop, prefix, violations);
  checkAlias(spec, isLoop, prefix, violations);
  if (task.kind === 'wait') {
    if (step === undefined) violations.add(prefix, 'wait', 'is only for the steps of a workflow: make it a named step');
    else checkWait(spec, isLoop, prefix, violations);
  }
  if (task.kind === 'workflow') {
    if (!isNested) refuseNestedFields(wire, prefix, violations);
    checkWorkflow(spec, task.steps, prefix, violations, isNested);
    checkReferences(task.steps, task.params ?? declared ?? [], pathOf(prefix, 'workflow'), violations);
    // A workflow that names no queue gets the queue of its first step, instead of the default queue. Otherwise a caller
    // whose access token covers only the steps' queues could not submit the workflow.
    if (!wire.queue) spec.queue = task.steps[0]?.job.queue ?? spec.queue;
  }
  const mayReadKeys = task.kind === 'workflow' || (spec.limitKeyFrom ?? onFailure ?? declared) !== undefined;
  if (within === undefined && mayReadKeys) {
    const values = own?.inputs.params ?? resolveParameters(declared ?? []);
    checkLimitKeys(spec, declared ?? [], values, prefix, violations);
  }
  if (own !== undefined) Object.assign(spec, withInputs(spec, own.inputs));
  const maxBytes = maxBytesOf(task);
  // The size of a nested workflow is part of the outermost one's.
  if (!violations.any && !isNested && specBytesBound(spec) > maxBytes) {
    const problem = specSizeProblem(spec);
    if (problem !== undefined) violations.add(prefix, '', problem, JOBS_TOO_LARGE);
  }
  return spec;
}

/** Says why a valid spec is too large, for a violation with the reason `JOBS_TOO_LARGE`. */
export function specSizeProblem(spec: JobSpec): string | undefined {
  const sizeBytes = specBytes(spec);
  const maxBytes = maxBytesOf(spec.task);
  if (sizeBytes <= maxBytes) return undefined;
  return `takes ${sizeBytes} bytes; at most ${maxBytes} are allowed: keep large data in a store`;
}

/** A worker checks the size again, and by then the values of the named secrets are part of the spec. */
function maxBytesOf(task: Task): number {
  if (task.kind === 'workflow') return WORKFLOW_MAX_BYTES;
  return namedSecretsOf(task).length === 0 ? SPEC_MAX_BYTES : SPEC_MAX_BYTES - MAX_TASK_SECRETS_BYTES;
}

const NO_TASK: Task = { kind: 'handler', handler: '', payload: '' };

function readTask(wire: WireJobSpec, prefix: string, violations: Violations, defaults: SpecDefaults): Task {
  const { exec, handler, http, workflow, wait } = wire;
  const workerTasks = Number(Boolean(exec)) + Number(Boolean(handler)) + Number(Boolean(http));
  if (workerTasks + Number(Boolean(workflow)) + Number(Boolean(wait)) > 1) {
    const named = Object.entries({ exec, handler, http, workflow, wait }).flatMap(([name, task]) =>
      task ? [name] : [],
    );
    violations.add(prefix, '', `names ${named.join(' and ')}: keep one`);
    return NO_TASK;
  }
  if (exec) return readExecTask(exec, pathOf(prefix, 'exec'), violations);
  if (handler?.payloadRef || (handler && handler.payload?.length > PAYLOAD_MAX_BYTES)) {
    return readLargeHandlerTask(handler, pathOf(prefix, 'handler'), violations, defaults.hasValueStore?.());
  }
  if (handler) return readHandlerTask(handler, pathOf(prefix, 'handler'), violations);
  if (http) return readHttpTask(http, pathOf(prefix, 'http'), violations);
  if (wait) return readWaitTask(wait, pathOf(prefix, 'wait'), violations);
  if (workflow) return readWorkflowTask(wire, prefix, violations, stepJobReader(defaults));
  violations.add(prefix, '', 'one of exec, http and handler must say what to run');
  return NO_TASK;
}

function stepJobReader(defaults: SpecDefaults): StepJobReader {
  return (job, prefix, violations, isLoop) => readJobSpec(job, prefix, violations, defaults, { isLoop });
}

/**
 * Validates a workflow's steps in advance. The generator yields how much it has just done, in steps, so that
 * the caller can let other work run. Run it before converting a large workflow's spec with the same `defaults`: the
 * conversion then doesn't block the event loop for long, and reports the problems that were found here.
 */
export function readStepsAhead(wire: WireJobSpec, defaults = CLUSTER_DEFAULTS): Generator<number, void> {
  return readEachStep(wire, stepJobReader(defaults));
}

function readOnFailure(
  wire: WireJobSpec,
  prefix: string,
  violations: Violations,
  defaults: SpecDefaults,
): JobSpec | undefined {
  const field = pathOf(prefix, 'on_failure');
  if (wire.onFailure) {
    violations.add(field, 'on_failure', 'is one too many: a job that follows a failure has none of its own');
    return undefined;
  }
  if (wire.workflow) {
    violations.add(
      field,
      'workflow',
      'cannot follow a failure: make the job a step, and give others needs: {STEP: failed}',
    );
    return undefined;
  }
  refuseParameters(wire, field, 'it gets the parameters of the job that failed', violations);
  const spec = readJobSpec(wire, field, violations, defaults, 'onFailure');
  checkOptions('onFailure', spec, field, violations);
  refuseAliases(spec, field, violations);
  const { task } = spec;
  checkRoom(violations, field, 'labels', spec.labels, ON_FAILURE_LABELS_MAX);
  if (task.kind !== 'exec' && task.kind !== 'http') return spec;
  // A worker gets each named secret as a variable or a header.
  const named = filterSecrets(task.secrets, (name) => name !== undefined);
  if (task.kind === 'exec') checkRoom(violations, field, 'exec.env', { ...task.env, ...named }, ON_FAILURE_ENV_MAX);
  else checkRoom(violations, field, 'http.headers', { ...task.headers, ...named }, ON_FAILURE_HEADERS_MAX);
  return spec;
}

/**
 * Reports a violation if `map` has no room for one more entry. `map` is the labels, environment or headers of an
 * `onFailure` job, to which the cluster later adds the id of the job that failed.
 */
function checkRoom(violations: Violations, prefix: string, field: string, map: object, most: number): void {
  const count = Object.keys(map).length;
  if (count > most)
    violations.add(prefix, field, `has ${count} entries: at most ${most} here, as one more says which job failed`);
}

function without<Labels>(name: string, given: Labels): Labels {
  if (typeof given !== 'object' || given === null || !(name in given)) return given;
  return Object.fromEntries(Object.entries(given).filter(([key]) => key !== name)) as Labels;
}

/**
 * Converts a job spec to its protobuf form. The result includes secrets, because workers need them. Pass a spec through
 * `withoutSecrets` before showing it to users.
 */
export function jobSpecToWire(spec: JobSpec): WireJobSpecInput {
  const { task, onFailure } = spec;
  const wire = writeJobSpec(spec);
  if (task.kind === 'exec') wire.exec = writeExecTask(task);
  else if (task.kind === 'handler') wire.handler = writeHandlerTask(task);
  else if (task.kind === 'http') wire.http = writeHttpTask(task);
  else if (task.kind === 'wait') wire.wait = writeWaitTask(task);
  else Object.assign(wire, workflowToWire(task));
  if (namesSecretFiles(task)) wire.workerLabels = without(SECRETS_LABEL, spec.workerLabels);
  wire.workerLabels = without(CHILD_JOBS_LABEL, wire.workerLabels);
  for (const label in spec.workerLabels) {
    if (featureOfLabel(label) !== undefined) wire.workerLabels = without(label, wire.workerLabels);
  }
  if (spec.inputs !== undefined) Object.assign(wire, specParametersToWire(spec.inputs));
  if (isPlacementOpen(spec)) wire.placement = undefined;
  if (onFailure !== undefined)
    wire.onFailure = withoutInheritedContainer(jobSpecToWire(onFailure), onFailure.task, task);
  return wire;
}

function workflowToWire({ steps, params, paramValues, paramPaths, result }: WorkflowTask): WireJobSpecInput {
  return {
    workflow: {
      steps: steps.map((step) => ({ ...step, job: jobSpecToWire(step.job) })),
      ...(paramPaths && { paramPaths }),
      ...(result !== undefined && { result }),
    },
    ...(params && { params: params.map(parameterToWire) }),
    ...(paramValues && { paramValues }),
  };
}
