import type { AttemptRef } from '../model/commands/commands.js';
import type { AttemptEntry } from '../model/storage/attempt-entry.js';

/** Whether `ref` refers to this attempt of its job. Both the fencing token and the attempt number must match. */
export function refersTo(ref: AttemptRef, attempt: AttemptEntry): boolean {
  const { generation, counter } = attempt.fencingToken;
  return (
    ref.attempt === attempt.attempt &&
    ref.fencingToken.counter === counter &&
    ref.fencingToken.generation === generation
  );
}
