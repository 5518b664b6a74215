import type { Firing, JobSpec } from '../../model/records/job.js';
import { featureLabels } from '../placement/worker-features.js';
import type { WorkerFeature } from '../placement/worker-features.js';
import type { Parameter, ParameterValue, RunInputs } from '../../model/records/parameter.js';

/**
 * Returns the spec of one run with these inputs. The spec requires a worker that can pass the inputs on, and child jobs
 * inherit that requirement with the other worker labels.
 */
export function withInputs(spec: JobSpec, inputs: RunInputs | undefined): JobSpec {
  if (inputs === undefined) return spec;
  return { ...spec, inputs, workerLabels: { ...spec.workerLabels, ...featureLabels(featuresOf(inputs)) } };
}

/** The date needs no feature, because the coordinator adds it to the task that it sends to the worker. */
function featuresOf({ params, webhook }: RunInputs): readonly WorkerFeature[] {
  const features: WorkerFeature[] = [];
  if (params !== undefined) features.push('params');
  if (webhook !== undefined) features.push('webhooks');
  return features;
}

/** Returns all inputs of a job that is not a child job, including the date of its firing. */
export function inputsOf({
  spec: { inputs },
  firing,
}: {
  readonly spec: JobSpec;
  readonly firing?: Firing | undefined;
}): RunInputs | undefined {
  return firing?.date === undefined ? inputs : { date: firing.date, ...inputs };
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
