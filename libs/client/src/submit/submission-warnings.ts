import type { WireHandlerConflict } from '@synod/wire';
import { warnOnce } from '../warnings.js';

interface Warnings {
  readonly handlerConflict?: WireHandlerConflict | null;
  readonly warning?: string | undefined;
}

/** Emits the warnings in the response to a submission. Returns the response. */
export function warnOfSubmission<Response extends Warnings>(response: Response): Response {
  if (response.handlerConflict) warnOfHandlerConflict(response.handlerConflict);
  if (response.warning) warnOnce('SYNOD_TOO_MANY_ITEMS', response.warning, response.warning);
  return response;
}

function warnOfHandlerConflict({ uniqueKey, handler, pendingHandler, replaced }: WireHandlerConflict): void {
  const [kept, lost] = replaced ? [handler, pendingHandler] : [pendingHandler, handler];
  warnOnce(
    'SYNOD_HANDLERS_MERGED',
    `${lost} ${kept}`,
    `${describe(lost)} will not run, because uniqueKey ${JSON.stringify(uniqueKey)} merged it with ${describe(kept)}. ` +
      "A unique key applies to its whole queue: put the handler's name into the key.",
  );
}

function describe(handler: string): string {
  return handler === '' ? 'a job without a handler' : `a job of the handler ${handler}`;
}
