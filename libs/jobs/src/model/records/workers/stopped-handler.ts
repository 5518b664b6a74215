import { count, text, texts } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

export const stoppedHandler = record({
  jobId: text,
  attempt: count,
  /** The first few durable steps that the handler is running. */
  steps: texts,
});
/** A handler that is still running, although its attempt was told to stop (ADR 0097). */
export type StoppedHandler = ValueOf<typeof stoppedHandler>;

export const listedHandler = record({
  ...stoppedHandler.fields,
  workerId: text,
  /** The job's caller, that job's caller, and so on. They are kept here, because the job may leave the state. */
  callers: texts,
});
/** A stopped handler, as its worker's record keeps it. */
export type ListedHandler = ValueOf<typeof listedHandler>;
