import { options } from './check-arguments.js';

/** The options that most calls take. */
export const CALL = { deadlineMs: 'number', signal: 'signal' } as const;

export const CALL_OPTIONS = options(CALL);
