import { isFields, scalar } from './fields.js';
import type { FilePlace } from './file-place.js';

export interface InSet {
  /** The set that `synod apply` puts the definition in. */
  readonly set?: string | undefined;
}

/** Parses the key `set`, which a schedule, queue, notification or set of working days may have. */
export function parseSet(fields: unknown, place: FilePlace): InSet {
  if (!isFields(fields) || fields['set'] === undefined) return {};
  return { set: scalar(fields['set'], place.at('set')) };
}
