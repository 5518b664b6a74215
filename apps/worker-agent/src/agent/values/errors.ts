import { TypedError } from '@synod/base';

export type ValueFacts =
  /** The command has not created one of its outputs. */
  | { readonly code: 'outputMissing'; readonly path: string }
  /** An output is too large, can't be read, changes, or is neither a regular file nor a directory. */
  | { readonly code: 'outputUnusable'; readonly path: string }
  /** The store can't deliver an input at present. */
  | { readonly code: 'storeUnavailable' }
  /** An input is lost, or is not what its step can use. No later attempt would fare better. */
  | { readonly code: 'valueMissing' | 'valueDamaged' | 'valueExpired' | 'valueUnusable' };

export class ValueError extends TypedError<ValueFacts> {}

/** `reason` continues a sentence that starts with the path. */
export function outputUnusable(path: string, reason: string): ValueError {
  return new ValueError({ code: 'outputUnusable', path }, `its output ${JSON.stringify(path)} ${reason}`);
}

export function outputChanged(path: string): ValueError {
  return outputUnusable(path, 'changed while it was stored: the command must wait for the processes that write it');
}
