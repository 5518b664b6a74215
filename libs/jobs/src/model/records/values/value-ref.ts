import { count, only, optional, text } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

// Large payloads, results and output files are in the value store, and records only name them (ADR 0091). Everything
// here is available since feature level 14.

export const valueRef = record({
  /** The hash of the value, in lower-case hexadecimal digits. */
  sha256: text,
  sizeBytes: count,
});
/** Names a value in the value store. */
export type ValueRef = ValueOf<typeof valueRef>;

export const output = record({
  /** A normalized path inside the command's working directory. */
  path: text,
  /** The file's content, or a tar archive of the directory's content. */
  value: valueRef,
  isDirectory: optional(only(true)),
  executable: optional(only(true)),
});
/** A file or directory that a command has created. */
export type Output = ValueOf<typeof output>;
