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
  if (handlerConflict?.replaced === false) reportHandlerConflict(handlerConflict, jobIds.length > 1);
  if (warning) warnOnce('SYNOD_TOO_MANY_ITEMS', warning, warning);
  return response;
}

/**
 * Below feature level 19, a cluster drops the job instead of refusing it. An error must mean that nothing was submitted,
 * so a batch only gets a warning. So does an unnamed handler, because a BullMQ job may share its id with a flow.
 */
function reportHandlerConflict({ uniqueKey, handler, pendingHandler }: WireHandlerConflict, isBatch: boolean): void {
  const message =
    `a job will not run, because a job of another handler has its unique key ${JSON.stringify(uniqueKey)}: ` +
    'give each handler its own keys, for example by starting them with its name';
  if (!isBatch && !UNNAMED_HANDLERS.includes(handler) && !UNNAMED_HANDLERS.includes(pendingHandler)) {
    throw clientError('failedPrecondition', message, { reason: 'HANDLER_CONFLICT' });
  }
  warnOnce('SYNOD_HANDLERS_MERGED', `${handler} ${pendingHandler}`, message);
}
