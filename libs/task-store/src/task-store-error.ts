import { TypedError } from '@synod/base';

export type TaskStoreFacts =
  | { readonly code: 'blobTooLarge'; readonly name: string; readonly maxBytes: number }
  | { readonly code: 'recordTooLarge'; readonly jobId: string; readonly bytes: number; readonly maxBytes: number }
  | { readonly code: 'invalidArgument'; readonly argument: string; readonly requirement: string }
  /** The value stored under this name is damaged and can't be read. To recover, store the value again or delete it. */
  | { readonly code: 'damaged'; readonly name: string }
  /** Too many bytes are waiting to be written. */
  | { readonly code: 'overloaded'; readonly maxQueuedBytes: number }
  /** The store failed or is unreachable. For a remote store, `reason` gives the cause without the store's address. */
  | { readonly code: 'unavailable'; readonly reason?: string }
  | { readonly code: 'closed' };

/** Every failure of a task store. Match on `code`; the message is for people. */
export class TaskStoreError extends TypedError<TaskStoreFacts> {}

export function invalidArgument(argument: string, requirement: string): TaskStoreError {
  return new TaskStoreError({ code: 'invalidArgument', argument, requirement }, `${argument} must be ${requirement}.`);
}

export function damaged(name: string): TaskStoreError {
  return new TaskStoreError(
    { code: 'damaged', name },
    `What the task store holds as ${name} is damaged. Nothing is decided by it: delete it, or put it again.`,
  );
}
