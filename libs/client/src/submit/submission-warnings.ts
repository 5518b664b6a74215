import type { WireHandlerConflict } from '@synod/wire';
import { clientError } from '../errors.js';
import { warnOnce } from '../warnings.js';

/** What a cluster reports in place of a handler for a command, a workflow, an alias, or a job that has ended. */
const UNNAMED_HANDLERS = ['', '(unknown)'];

interface SubmissionResponse {
  readonly jobIds?: readonly string[];
  readonly handlerConflict?: WireHandlerConflict | null;
  readonly warning?: string | undefined;
}

/**
 * Emits the warnings in the response to a submission. Returns the response.
 * @throws SynodClientError `failedPrecondition` if the submission's only job was dropped for a job of another handler
 */
export function warnOfSubmission<Response extends SubmissionResponse>(response: Response): Response {
  const { handlerConflict, jobIds = [], warning } = response;
  if (handlerConflict) reportHandlerConflict(handlerConflict, jobIds.length > 1);
  if (warning) warnOnce('SYNOD_TOO_MANY_ITEMS', warning, warning);
  return response;
}

/**
 * A replacement is what its policy asks for, and so only gets a warning. Below feature level 19, a cluster also drops a
 * job instead of refusing it. An error must mean that nothing was submitted, so a batch gets a warning then too. So does
 * an unnamed handler, because a BullMQ job may share its id with a flow.
 */
function reportHandlerConflict(conflict: WireHandlerConflict, isBatch: boolean): void {
  const { uniqueKey, handler, pendingHandler, replaced } = conflict;
  const [kept, lost] = replaced ? [handler, pendingHandler] : [pendingHandler, handler];
  const message =
    `${describe(lost)} will not run, because uniqueKey ${JSON.stringify(uniqueKey)} merged it with ${describe(kept)}. ` +
    "A unique key applies to its whole queue: put the handler's name into the key.";
  if (!replaced && !isBatch && !UNNAMED_HANDLERS.includes(kept) && !UNNAMED_HANDLERS.includes(lost)) {
    throw clientError('failedPrecondition', message, { reason: 'HANDLER_CONFLICT' });
  }
  warnOnce('SYNOD_HANDLERS_MERGED', `${lost} ${kept}`, message);
}

function describe(handler: string): string {
  return handler === '' ? 'a job without a handler' : `a job of the handler ${handler}`;
}
