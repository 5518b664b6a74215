// A job may have its limit key from the request or job that sent it, so its definition doesn't name the key. A correction
// of that definition must not take the job out of its customer's limits and pauses.
import type { JobSpec } from '@synod/jobs';
import type { WireJobSpec } from '@synod/wire';

type KeyFields = Partial<Pick<WireJobSpec, 'limitKey' | 'limitKeyFrom'>>;

/**
 * Gives each job of a corrected definition that names no key the `limitKey` or `limitKeyFrom` that it had in `before`.
 * A job that the correction adds gets the constant key that the earlier steps of its workflow share, if there is one.
 * The result is not validated, and a kept `limitKeyFrom` may not fit it.
 */
export function withRunKeys(wire: WireJobSpec, before: JobSpec | undefined, outerKey?: string): WireJobSpec {
  const keys = before === undefined ? [] : constantKeysOf(before);
  const sharedKey = keys.length === 0 ? outerKey : onlyKeyOf(keys);
  const corrected = { ...wire };
  if (wire.onFailure) corrected.onFailure = withRunKeys(wire.onFailure, before?.onFailure, sharedKey);
  if (wire.workflow) {
    const earlierSteps = before?.task.kind === 'workflow' ? before.task.steps : [];
    const earlierJobs = new Map(earlierSteps.map(({ name, job }) => [name, job]));
    const steps = wire.workflow.steps.map((step) => ({
      ...step,
      job: step.job && withRunKeys(step.job, earlierJobs.get(step.name), sharedKey),
    }));
    return { ...corrected, workflow: { ...wire.workflow, steps } };
  }
  if (wire.wait || wire.limitKey || wire.limitKeyFrom) return corrected;
  return { ...corrected, ...keptKey(before, sharedKey) };
}

/** A path comes first, because the correction may change the parameter that it reads. */
function keptKey(before: JobSpec | undefined, sharedKey: string | undefined): KeyFields {
  if (before?.limitKeyFrom !== undefined) return { limitKeyFrom: before.limitKeyFrom };
  return sharedKey === undefined ? {} : { limitKey: sharedKey };
}

/** Lists the key of a job, or those of a workflow's steps at all levels. A `wait` step can't have one, and is left out. */
function constantKeysOf(spec: JobSpec): readonly (string | undefined)[] {
  if (spec.task.kind === 'workflow') return spec.task.steps.flatMap(({ job }) => constantKeysOf(job));
  return spec.task.kind === 'wait' ? [] : [spec.limitKey];
}

function onlyKeyOf(keys: readonly (string | undefined)[]): string | undefined {
  return new Set(keys).size === 1 ? keys[0] : undefined;
}
