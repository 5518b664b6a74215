import type { CallOptions } from '../connection/calls.js';
import { options } from './check-arguments.js';

/** The names of a class's public methods. */
export type MethodOf<Api> = {
  [Name in keyof Api]: Api[Name] extends (...given: never[]) => unknown ? Name : never;
}[keyof Api];

/** The options that most calls take. */
export const CALL = { deadlineMs: 'number', signal: 'signal' } as const;

export const CALL_OPTIONS = options<CallOptions>(CALL);
