import type { JobSpec, Step } from '@synod/jobs';
import { jobSpec, LONG_LIST_ITEMS, stepList, writeOne } from '@synod/jobs';

// Measuring thousands of steps takes long, and every limit check and every page of a list asks again. Specs are
// immutable, so the sizes of workflows are cached.
const workflowSizes = new WeakMap<JobSpec, number>();
const stepBounds = new WeakMap<readonly Step[], number>();

/** The size of a spec in the log, in bytes. */
export function specBytes(spec: JobSpec): number {
  if (spec.task.kind !== 'workflow') return Buffer.byteLength(JSON.stringify(spec));
  const bytes = workflowSizes.get(spec) ?? Buffer.byteLength(JSON.stringify(writeOne(jobSpec, spec)));
  workflowSizes.set(spec, bytes);
  return bytes;
}

/** Fills the cache for the encoding of a long list of steps, so that measuring or storing its workflow is fast. */
export function encodeStepsAhead(steps: readonly Step[]): void {
  if (steps.length >= LONG_LIST_ITEMS) writeOne(stepList, steps);
}

/** The most bytes that one UTF-16 code unit can take in JSON (an escape such as \\u0000). */
const ESCAPED_BYTES = 6;
/** The most bytes that a number can take in JSON. */
const NUMBER_BYTES = 24;
/** The most bytes that the quotes and separators around one field can take in JSON. */
const PUNCTUATION_BYTES = 6;

/** An upper bound for {@link specBytes} that is computed without encoding the spec. */
export function specBytesBound(spec: JobSpec): number {
  const { task } = spec;
  if (task.kind !== 'workflow') return boundOf(spec) - savedBytes(spec);
  return boundOf({ ...spec, task: { ...task, steps: [] } }) + boundOfSteps(task.steps);
}

/** The share of a workflow's steps in its {@link specBytesBound}. */
export function boundOfSteps(steps: readonly Step[]): number {
  const bytes = stepBounds.get(steps) ?? boundOf(steps);
  stepBounds.set(steps, bytes);
  return bytes;
}

/**
 * Returns how many bytes can be subtracted from the size estimate of `boundOf`. That estimate assumes that every
 * character is escaped in JSON, but base64 fields never need escaping.
 */
function savedBytes({ task, onFailure }: JobSpec): number {
  if (task.kind === 'workflow' || task.kind === 'wait') return 0;
  const base64 = task.kind === 'exec' ? task.stdin : task.kind === 'handler' ? task.payload : task.body;
  return base64.length * (ESCAPED_BYTES - 1) + (onFailure === undefined ? 0 : savedBytes(onFailure));
}

/** The bound of a list or a map is cached from this many items on, because all steps of a workflow may share it. */
const CACHED_ITEMS = 100;
const longValueBounds = new WeakMap<object, number>();

/** An upper bound for the size of any immutable record as JSON, in bytes. */
export function boundOf(value: object): number {
  const known = longValueBounds.get(value);
  if (known !== undefined) return known;
  let bytes = PUNCTUATION_BYTES;
  let items = 0;
  for (const name in value) {
    items += 1;
    const field = (value as Readonly<Record<string, unknown>>)[name];
    bytes += PUNCTUATION_BYTES;
    if (typeof field === 'string') bytes += (name.length + field.length) * ESCAPED_BYTES;
    else bytes += name.length + (typeof field === 'object' && field !== null ? boundOf(field) : NUMBER_BYTES);
  }
  if (items >= CACHED_ITEMS) longValueBounds.set(value, bytes);
  return bytes;
}
