import { VALUE_MAX_BYTES } from '@synod/wire';

/**
 * Says why a value is too large, as the rest of a sentence about it. Returns undefined if the value fits inline, or into
 * the value store if the cluster has one.
 */
export function sizeProblem(bytes: number, inlineMaxBytes: number, hasStore: boolean): string | undefined {
  if (bytes <= (hasStore ? VALUE_MAX_BYTES : inlineMaxBytes)) return undefined;
  return hasStore
    ? `has ${bytes} bytes, more than ${VALUE_MAX_BYTES}: store it yourself, and pass its address`
    : `has ${bytes} bytes, more than ${inlineMaxBytes}: give the coordinators --value-store for values of up to 64 MiB`;
}
