import type { JobSpec, RunInputs } from '@synod/jobs';
import { ENUM_NAMES, ENV_MAX, HTTP_HEADERS_MAX } from '@synod/wire';
import type { WireJobSpecInput, WireRunInputsInput } from '@synod/wire';

/** Converts the inputs of a run for an assignment. */
export function runInputsToWire({ params, webhook, schedule: _, ...others }: RunInputs): WireRunInputsInput {
  return {
    params: params?.map(({ name, type, value }) => ({ name, type: ENUM_NAMES.ParameterType[type], value })),
    webhook: webhook && { ...webhook, body: Buffer.from(webhook.body, 'base64') },
    ...others,
  };
}

/** Converts the parameters of a run to the fields of a job spec that would submit the same values again. */
export function specParametersToWire({ params = [] }: RunInputs): Pick<WireJobSpecInput, 'params' | 'paramValues'> {
  return {
    params: params.map(({ name, type }) => ({ name, type: ENUM_NAMES.ParameterType[type] })),
    paramValues: Object.fromEntries(params.map(({ name, value }) => [name, value])),
  };
}

/**
 * Adds the date of a run to the environment or headers of the task that is sent to a worker, so that workers of all
 * versions pass it on. A task that has no room for another entry is left alone, because the worker would refuse it.
 */
export function withDate(spec: JobSpec, date: string | undefined): JobSpec {
  if (date === undefined) return spec;
  const { task } = spec;
  if (task.kind === 'exec' && Object.keys(task.env).length < ENV_MAX) {
    return { ...spec, task: { ...task, env: { ...task.env, SYNOD_DATE: date } } };
  }
  if (task.kind === 'http' && Object.keys(task.headers).length < HTTP_HEADERS_MAX) {
    return { ...spec, task: { ...task, headers: { ...task.headers, 'Synod-Date': date } } };
  }
  return spec;
}
