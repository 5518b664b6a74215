import type { CallOptions } from '../connection/calls.js';
import { invalid } from '../convert/checks.js';
import type { QueueKey } from '../generated/api-types.js';
import { isObject } from '../values/plain.js';
import { refusedValue } from '../values/text-of.js';

/** The limit keys of a queue or of a named limit. A key can be in both lists. */
export interface QueueKeys {
  /** The keys with the most ready and running jobs, busiest first. */
  readonly busiest: readonly QueueKey[];
  /** All keys that have limits of their own or are paused, sorted by key. */
  readonly configured: readonly QueueKey[];
  /** The jobs that have no limit key. No limit for each key applies to them. Undefined before version 0.9. */
  readonly withoutKey: { readonly ready: number; readonly running: number } | undefined;
  /** True if not all jobs could be counted, so that the counts may be too low. */
  readonly partial: boolean;
}

export interface KeysOptions extends CallOptions {
  /** If set, only the keys that contain this text are listed. Case is ignored. */
  readonly search?: string | undefined;
  /** If true, only the paused keys are listed, in `configured`. */
  readonly paused?: boolean | undefined;
}

/** Checks a limit key, because JavaScript callers are not type-checked. @throws SynodClientError `invalidArgument` */
export function checkedKey(key: unknown): string {
  if (typeof key === 'string' && key !== '') return key;
  throw invalid('key', `must be a string that is not empty, not ${refusedValue(key)}`);
}

/**
 * Refuses a limit key among the options of a call for a whole queue or limit, or in their place. The caller means one
 * customer, and the call would affect them all.
 * @throws SynodClientError `invalidArgument`
 */
export function refuseKey(options: unknown, whole: 'queue' | 'limit', callForKey: string): void {
  const advice = `this call affects the whole ${whole}. For one limit key, call ${callForKey}`;
  if (!isObject(options)) throw invalid('options', `must be an object, not ${refusedValue(options)}: ${advice}`);
  const name = ['key', 'limitKey'].find((candidate) => candidate in options);
  if (name !== undefined) throw invalid(name, `is not an option: ${advice}`);
}
