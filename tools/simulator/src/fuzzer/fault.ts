import { InvariantViolation } from '@synod/base';
import { Violation } from '../common/violation.js';

export interface Fault {
  /** The same for all occurrences of a fault: the name of an invariant, or an error's message without its numbers. */
  readonly kind: string;
  /** The error's message and stack. */
  readonly detail: string;
}

export function faultOf(error: unknown): Fault {
  const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
  if (error instanceof InvariantViolation || error instanceof Violation) return { kind: error.invariant, detail };
  return { kind: String(error).replace(/\w*\d\w*/g, 'N'), detail };
}
