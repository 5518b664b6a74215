// With the duplicate policy `cancel`, the newest job of a unique key wins, as in a cluster.
import type { WireJobSpec } from '@synod/wire';
import { clientError } from '../errors.js';
import { keyOf, reservesKey, type ReservedKeys } from './reserved-keys.js';
import { hasStarted, type TestJob } from './test-job.js';

export function cancelsStarted({ onDuplicate }: WireJobSpec): boolean {
  return onDuplicate === 'DUPLICATE_POLICY_CANCEL';
}

/**
 * Returns the started jobs that a submission cancels. `withKeyOf` gives the unfinished jobs of a spec's key.
 * @throws SynodClientError `failedPrecondition` if such a key is reserved, or a consumer holds it
 */
export function findSupersededJobs(
  specs: readonly WireJobSpec[],
  reservedKeys: ReservedKeys,
  withKeyOf: (spec: WireJobSpec) => readonly TestJob[],
): readonly TestJob[] {
  const protectedKeys = new Set(specs.filter((spec) => spec.consumer || reservesKey(spec)).map(keyOf));
  return specs.filter(cancelsStarted).flatMap((spec) => {
    const unfinished = withKeyOf(spec);
    if (protectedKeys.has(keyOf(spec)) || reservedKeys.holderOf(spec) !== undefined || unfinished.some(isConsumer)) {
      const message = `the unique key ${JSON.stringify(spec.uniqueKey)} is reserved or held by a consumer, so onDuplicate 'cancel' can't give it to a newer job: use another key`;
      throw clientError('failedPrecondition', message, { reason: 'UNIQUE_KEY_TAKEN' });
    }
    return unfinished.filter(hasStarted);
  });
}

function isConsumer(found: TestJob): boolean {
  const { spec, job, journal, sharesKey } = found;
  if (spec.consumer || sharesKey) return true;
  return hasStarted(found) && !job.cancelRequested && journal.mailbox.some(({ byKey }) => byKey);
}
