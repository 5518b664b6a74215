import type { JobSpec } from '@synod/jobs';
import { jobSpec, writeOne } from '@synod/jobs';

/** Bytes that a spec takes in the log. */
export function specBytes(spec: JobSpec): number {
  return Buffer.byteLength(JSON.stringify(spec.task.kind === 'workflow' ? writeOne(jobSpec, spec) : spec));
}

/** The most that JSON makes of one UTF-16 unit: \\u0000. */
const ESCAPED_BYTES = 6;
/** Of a number, and of what stands between a name and the next one. */
const NUMBER_BYTES = 24;
const PUNCTUATION_BYTES = 6;

/** An upper bound of {@link specBytes} that costs no encoding. */
export function specBytesBound(spec: JobSpec): number {
  return boundOf(spec) - savedBytes(spec);
}

/** Base64 stands in JSON as it is. */
function savedBytes({ task, onFailure }: JobSpec): number {
  if (task.kind === 'workflow') return 0;
  const base64 = task.kind === 'exec' ? task.stdin : task.kind === 'handler' ? task.payload : task.body;
  return base64.length * (ESCAPED_BYTES - 1) + (onFailure === undefined ? 0 : savedBytes(onFailure));
}

function boundOf(value: object): number {
  let bytes = PUNCTUATION_BYTES;
  for (const name in value) {
    const part = (value as Readonly<Record<string, unknown>>)[name];
    bytes += PUNCTUATION_BYTES;
    if (typeof part === 'string') bytes += (name.length + part.length) * ESCAPED_BYTES;
    else bytes += name.length + (typeof part === 'object' && part !== null ? boundOf(part) : NUMBER_BYTES);
  }
  return bytes;
}
