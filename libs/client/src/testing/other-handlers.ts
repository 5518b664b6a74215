import type { WireJobSpec } from '@synod/wire';
import { clientError } from '../errors.js';
import { cancelsStarted } from './cancel-policy.js';
import { competesForKey, keyOf, reservesKey, type ReservedKeys } from './reserved-keys.js';
import { hasStarted, type TestJob } from './test-job.js';

/** The job that a spec would be merged into. */
interface Holder {
  readonly spec: WireJobSpec;
  readonly isReserved: boolean;
  readonly isReplaceable: boolean;
}

/**
 * Checks a submission as a cluster does, before any of its jobs is added.
 * @throws SynodClientError `failedPrecondition` if a job would be merged into a job of another handler
 */
export function refuseOtherHandlers(
  specs: readonly WireJobSpec[],
  reservedKeys: ReservedKeys,
  mergeTarget: (spec: WireJobSpec) => TestJob | undefined,
): void {
  const holderOf = (spec: WireJobSpec): Holder | undefined => {
    const target = mergeTarget(spec);
    const isReserved = reservedKeys.holderOf(spec) !== undefined;
    return target && { spec: target.spec, isReserved, isReplaceable: !hasStarted(target) };
  };
  const holders = new Map<string, Holder>();
  for (const spec of specs.filter(competesForKey)) {
    const holder = holders.get(keyOf(spec)) ?? holderOf(spec);
    const replaces = spec.onDuplicate === 'DUPLICATE_POLICY_REPLACE' || cancelsStarted(spec);
    const takesKey = holder === undefined || (holder.isReplaceable && replaces);
    if (holder && (holder.isReserved || !takesKey) && holder.spec.handler?.handler !== spec.handler?.handler) {
      const message = `a job of another handler has the unique key ${JSON.stringify(spec.uniqueKey)}, so nothing was submitted: give each handler its own keys, for example by starting them with its name`;
      throw clientError('failedPrecondition', message, { reason: 'HANDLER_CONFLICT' });
    }
    const isReserved = holder?.isReserved === true || reservesKey(spec);
    if (takesKey) holders.set(keyOf(spec), { spec, isReserved, isReplaceable: true });
    else if (isReserved) holders.set(keyOf(spec), { ...holder, isReserved });
  }
}
