import { CARRIED_INPUTS_LEVEL } from '../../model/records/feature-levels.js';
import type { Firing, JobId, JobSpec } from '../../model/records/jobs/job.js';
import type { ChildPlace } from '../../model/records/workflows/workflow.js';
import { featureLabels } from '../placement/worker-features.js';
import type { WorkerFeature } from '../placement/worker-features.js';
import type { Parameter, ParameterValue, RunInputs } from '../../model/records/workflows/parameter.js';
import { keyFromParameters, withFoundKey } from './limit-key-paths.js';

/**
 * Returns the spec of one run with these inputs. The spec requires a worker that can pass the inputs on, and child jobs
 * inherit that requirement with the other worker labels. A job that takes its limit key from a parameter gets that key.
 * The coordinator has refused values that can't be keys.
 */
export function withInputs(spec: JobSpec, inputs: RunInputs | undefined): JobSpec {
  if (inputs === undefined) return spec;
  const workerLabels = { ...spec.workerLabels, ...featureLabels(featuresOf(inputs)) };
  return withFoundKey({ ...spec, inputs, workerLabels }, keyFromParameters(spec, inputs.params));
}

/** The date and the schedule need no feature, because the coordinator adds them to the task that it sends. */
function featuresOf({ params, webhook }: RunInputs): readonly WorkerFeature[] {
  const features: WorkerFeature[] = [];
  if (params !== undefined) features.push('params');
  if (webhook !== undefined) features.push('webhooks');
  return features;
}

/** The fields of a job that say what its run is for. */
export interface JobWithInputs {
  readonly spec: Pick<JobSpec, 'inputs' | 'task'>;
  readonly firing?: Firing | undefined;
  readonly part?: Pick<ChildPlace, 'parent'> | undefined;
}

/**
 * Returns what a job's run is for: its schedule, scheduled time, date, parameters and webhook delivery. A child job has
 * the inputs of its parent, which `findParent` looks up. Without that parent, the result is undefined. A nested workflow
 * has parameters of its own instead of its parent's.
 */
export function inputsOf(
  { spec: { inputs, task }, firing, part }: JobWithInputs,
  findParent?: (jobId: JobId) => JobWithInputs | undefined,
): RunInputs | undefined {
  if (part !== undefined) {
    const parent = findParent?.(part.parent);
    const outer = parent && inputsOf(parent, findParent);
    if (task.kind !== 'workflow' || parent === undefined) return outer;
    const { params: _params, ...ofRun } = outer ?? {};
    return { ...ofRun, ...inputs };
  }
  if (firing === undefined) return inputs;
  const { scheduleId, nominalMs, date, otherDay, noTime } = firing;
  const schedule = { scheduleId, nominalMs, ...(otherDay && { otherDay }), ...(noTime && { noTime }) };
  return date === undefined ? { schedule, ...inputs } : { schedule, date, ...inputs };
}

/** Returns the inputs that a job's copy or `onFailure` job stores, as far as the feature level allows. */
export function carriedInputs(job: JobWithInputs, featureLevel: number): RunInputs | undefined {
  if (featureLevel >= CARRIED_INPUTS_LEVEL) return inputsOf(job);
  const { spec, firing } = job;
  return firing?.date === undefined ? spec.inputs : { date: firing.date, ...spec.inputs };
}

/**
 * Gives each declared parameter its value from `given`, or else its default. A parameter that has neither is left out.
 */
export function resolveParameters(
  declared: readonly Parameter[],
  given: Readonly<Record<string, string>> = {},
): readonly ParameterValue[] {
  return declared.flatMap(({ name, type, default: fallback }) => {
    const value = Object.hasOwn(given, name) ? given[name] : fallback;
    return value === undefined ? [] : [{ name, type, value }];
  });
}

/** Returns the environment variable that holds a parameter: `SYNOD_PARAM_DRY_RUN` for `dryRun` or `dry-run`. */
export function parameterVariable(name: string): string {
  const words = name.replaceAll(/([a-z\d])([A-Z])/g, '$1_$2').replaceAll('-', '_');
  return `SYNOD_PARAM_${words.toUpperCase()}`;
}
