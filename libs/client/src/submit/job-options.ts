import { types } from 'node:util';
import { settingsOf } from '../arguments/settings.js';
import { fieldNamesOf } from '../convert/checks.js';
import type { JobOptions } from '../generated/api-types.js';
import { copyOfPayload } from '../values/payload-copies.js';
import { isPlainObject, isUnset, withoutUnset, type Fields } from '../values/plain.js';
import { refuseLosses, writeJson } from '../values/write-json.js';

/**
 * Marks a job whose `onDuplicate` and `maxDelayMs` are only defaults. They are left out if the job is sent without a
 * unique key. Until then they stay, because the caller or a middleware may still add a key.
 */
export const HAS_DEFAULT_DUPLICATE_POLICY = Symbol.for('synod.hasDefaultDuplicatePolicy');

/** The names of the job options that a handler definition or a workflow builder accepts. */
export const JOB_OPTION_NAMES = [...fieldNamesOf('JobSpec'), ...fieldNamesOf('WorkflowTask'), 'secretPayload'];

/**
 * Returns a deep copy of `defaults`, in which `options` replace those of the same name. An option that is
 * undefined or null counts as not given, so its default stays.
 */
export function mergedOptions<Options extends JobOptions>(defaults: Options, options: Options | undefined): Options {
  const overrides = options ? settingsOf(options, 'options', JOB_OPTION_NAMES) : undefined;
  const merged: Record<string | symbol, unknown> = {};
  for (const [name, value] of Object.entries(defaults)) {
    if (!isUnset(value)) merged[name] = snapshotOf(value);
  }
  for (const [name, value] of Object.entries(overrides ?? {})) {
    // The job of `onFailure` is not a group of options: it replaces the default job as a whole.
    const isGroup = name !== 'onFailure' && isPlainObject(value);
    const given: unknown = isGroup ? withDefaultFields(value, merged[name]) : value;
    if (!isUnset(given)) merged[name] = snapshotOf(given);
  }
  if (defaults.onDuplicate && isUnset(merged['uniqueKey'] ?? overrides?.onDuplicate ?? overrides?.maxDelayMs))
    merged[HAS_DEFAULT_DUPLICATE_POLICY] = true;
  return merged as Options;
}

/**
 * An option such as `retry` replaces its default as a whole, but its undefined fields keep their defaults. If all of
 * its fields are undefined, the option counts as not given.
 */
function withDefaultFields(given: Fields, defaults: unknown): Fields | undefined {
  const values = Object.values(given);
  if (!values.some(isUnset)) return given;
  if (defaults !== undefined && values.every(isUnset)) return undefined;
  if (!isPlainObject(defaults)) return withoutUnset(given);
  return withoutUnset(Object.fromEntries(Object.entries(given).map(([key, value]) => [key, value ?? defaults[key]])));
}

/**
 * Returns a deep copy of a job spec or of an option, so that the caller can reuse its objects.
 * @throws SynodClientError `invalidArgument` if a handler's `json` can't be written as JSON
 */
export function snapshotOf<Value>(value: Value): Value {
  if (typeof value !== 'object') return value;
  if (Array.isArray(value)) return value.map(snapshotOf) as Value;
  if (types.isUint8Array(value)) return Buffer.from(value) as Value;
  if (!isPlainObject(value)) return value;
  const copy: Record<string, unknown> = { ...value };
  const { handler, secretPayload } = copy;
  for (const [key, field] of Object.entries(copy)) {
    const isPayload = key === 'json' && typeof handler === 'string' && field !== undefined;
    copy[key] = isPayload ? snapshotOfPayload(field, secretPayload === true) : snapshotOf(field);
  }
  return copy as Value;
}

function snapshotOfPayload(payload: unknown, isSecret: boolean): unknown {
  const written = writeJson(payload, 'payload', isSecret);
  refuseLosses(written.losses, 'payload', isSecret);
  return copyOfPayload(payload, written);
}
