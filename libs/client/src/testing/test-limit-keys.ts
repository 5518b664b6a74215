import { clusterRules } from './cluster-rules.js';
import { inputsOf, type TestJob } from './test-job.js';

/**
 * Gives a job the key that its `limitKeyFrom` names, or returns why there is none. A child job finds its key only once it
 * has its place. The parameters of other jobs were checked at their submission.
 */
export function takeLimitKey(found: TestJob): string | undefined {
  const { spec, place } = found;
  if (spec.limitKeyFrom === '') return undefined;
  const key =
    clusterRules.takesKeyFromItem(spec) && place?.item !== undefined
      ? clusterRules.keyFromItem(spec.limitKeyFrom, place.item)
      : clusterRules.keyFromParameters(spec, inputsOf(found).params);
  if (key === undefined) return undefined;
  if ('problem' in key) return key.problem;
  found.spec = found.job.spec = { ...spec, limitKey: key.limitKey };
  return undefined;
}
