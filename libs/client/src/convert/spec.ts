import { readJobSpec, SUBMIT_MAX_JOBS, writeJobSpec } from '@synod/wire';
import type { GivenHandlerTask, GivenJobSpec, ReadJobSpec, WireJobSpec, WireJobSpecInput } from '@synod/wire';
import type { Job, StepSpec, WorkflowTaskSpec } from '../generated/api-types.js';
import { HAS_DEFAULT_DUPLICATE_POLICY } from '../submit/job-options.js';
import type { HandlerTaskSpec, JobSpec } from '../types.js';
import { isUnset } from '../values/plain.js';
import { inputText } from '../values/write-json.js';
import { checked, fieldsOf, invalid, required, within } from './checks.js';
import { givenParameters, givenValues } from './parameters.js';

/** The fields for a job that names no limit key. */
type DefaultKey = Pick<GivenJobSpec, 'limitKey' | 'limitKeyInherited'>;

/**
 * Validates a job spec and converts it to its wire form. The job, its steps and its `onFailure` job get
 * `defaultLimitKey`, unless they name a key or say with `''` that they have none. If the caller has given an
 * `idempotencyKey`, the default key is marked, so that a repeat with another default key still matches.
 * @throws SynodClientError `invalidArgument`
 */
export function specToWire(spec: JobSpec, defaultLimitKey?: string, idempotencyKey?: string): WireJobSpecInput {
  if (defaultLimitKey === undefined) return writeJobSpec(givenSpec(spec));
  const mark = idempotencyKey ? { limitKeyInherited: true } : undefined;
  return writeJobSpec(givenSpec(spec, { limitKey: defaultLimitKey, ...mark }));
}

/**
 * Converts several specs. An error names the invalid spec, as in `specs[3].mode`. Too many specs for one submission are
 * rejected here, before anything is sent.
 */
export function specsToWire(
  specs: readonly JobSpec[],
  defaultLimitKey?: string,
  idempotencyKey?: string,
): WireJobSpecInput[] {
  if (required(specs, 'specs').length > SUBMIT_MAX_JOBS)
    throw invalid('specs', `has ${specs.length} jobs; at most ${SUBMIT_MAX_JOBS} are allowed: submit them in parts`);
  return specs.map((spec, index) => within(`specs[${index}]`, () => specToWire(spec, defaultLimitKey, idempotencyKey)));
}

/**
 * Validates a job spec and converts it to the shape of the proto message.
 * @throws SynodClientError `invalidArgument`
 */
export function givenSpec(spec: JobSpec, defaultKey?: DefaultKey): GivenJobSpec {
  const expanded = expandShorthands(fieldsOf('JobSpec', spec, 'spec'), defaultKey);
  const given: Writable<GivenJobSpec> = checked('JobSpec', expanded);
  if (defaultKey !== undefined && lacksLimitKey(given)) Object.assign(given, defaultKey);
  if (HAS_DEFAULT_DUPLICATE_POLICY in spec && given.uniqueKey === undefined) {
    delete given.onDuplicate;
    delete given.maxDelayMs;
  }
  const tasks =
    Number(given.exec !== undefined) +
    Number(given.handler !== undefined) +
    Number(given.http !== undefined) +
    Number(given.workflow !== undefined) +
    Number(given.wait !== undefined);
  if (tasks !== 1) throw invalid('task', 'must be exactly one of `exec`, `http`, `handler` and `workflow`');
  return given;
}

/** A workflow and a `wait` step run on no worker, so they can't have a limit key. */
function lacksLimitKey({ limitKey, limitKeyFrom, workflow, wait }: GivenJobSpec): boolean {
  return isUnset(limitKey) && !limitKeyFrom && workflow === undefined && wait === undefined;
}

function givenWorkflow(task: WorkflowTaskSpec, defaultKey: DefaultKey | undefined): GivenJobSpec['workflow'] {
  const workflow = fieldsOf('WorkflowTask', task, 'workflow');
  const { steps } = workflow;
  if (!Array.isArray(steps)) throw invalid('workflow.steps', 'must be a list');
  const given = steps.map((listed: StepSpec, index) => {
    const field = `workflow.steps[${index}]`;
    const step = fieldsOf('Step', listed, field);
    if (step.items?.length === 0) throw invalid(`${field}.items`, 'is empty: leave the step out');
    return { ...step, job: within(`${field}.job`, () => givenSpec(step.job, defaultKey)) };
  });
  return { ...workflow, steps: given };
}

/**
 * Expands this library's shorthands, such as a `json` payload or the policy that `placementKey` implies. Most specs use
 * no shorthand, and are returned without copying.
 */
function expandShorthands(spec: JobSpec, defaultKey: DefaultKey | undefined): GivenJobSpec {
  const { handler, onFailure, placement, placementKey, array, workflow, params, paramValues } = spec;
  const isKeyed = placementKey !== undefined && placement === undefined;
  if (
    handler?.json === undefined &&
    (onFailure ?? array ?? workflow ?? params ?? paramValues) === undefined &&
    !isKeyed
  )
    return spec as GivenJobSpec;
  const given: Writable<GivenJobSpec> = { ...(spec as GivenJobSpec) };
  if (typeof array === 'number') given.array = { size: array };
  if (workflow !== undefined) given.workflow = givenWorkflow(workflow, spec.limitKey === '' ? undefined : defaultKey);
  if (params !== undefined) given.params = givenParameters(params);
  if (paramValues !== undefined) given.paramValues = givenValues(paramValues, 'paramValues');
  if (isKeyed) given.placement = 'consistentHash';
  if (handler !== undefined) given.handler = withPayload(handler);
  if (onFailure !== undefined) given.onFailure = within('onFailure', () => givenSpec(onFailure, defaultKey));
  return given;
}

export type Writable<Type> = { -readonly [Key in keyof Type]: Type[Key] };

function withPayload(task: HandlerTaskSpec): GivenHandlerTask {
  if (task.json === undefined) return task;
  if (task.payload !== undefined) throw invalid('handler.json', 'excludes `payload`: give one of them');
  const text = inputText(task.json, 'handler.json', task.secretPayload);
  return Object.assign({}, fieldsOf('HandlerTask', task, 'handler'), { json: undefined, payload: Buffer.from(text) });
}

/** Converts a spec from a coordinator. Fields at their default are omitted, except for the queue. */
export function specFromWire(wire: WireJobSpec): JobSpec {
  return withTask(readJobSpec(wire));
}

/** Returns the spec with exactly one task. A task of an unknown kind becomes an `exec` task with an empty command. */
export function withTask({ exec, handler, http, workflow, wait, onFailure, ...rest }: ReadJobSpec): Job['spec'] {
  const options = onFailure === undefined ? rest : { ...rest, onFailure: withTask(onFailure) };
  if (workflow !== undefined) {
    const steps = workflow.steps.map((step) => ({ ...step, job: withTask(step.job ?? { queue: '' }) }) as StepSpec);
    const { paramPaths, result } = workflow;
    return { ...options, workflow: { steps, ...(paramPaths && { paramPaths }), ...(result && { result }) } };
  }
  if (wait !== undefined) return { ...options, wait };
  if (handler !== undefined) return { ...options, handler };
  if (http !== undefined) return { ...options, http };
  return { ...options, exec: exec ?? { command: '', args: [] } };
}
