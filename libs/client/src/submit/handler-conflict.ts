import type { WireHandlerConflict } from '@synod/wire';
import { warnOnce } from '../warnings.js';

/** Warns if the response to a submission says that a unique key merged the jobs of two handlers. Returns the response. */
export function warnOfHandlerConflict<Response extends { readonly handlerConflict?: WireHandlerConflict | null }>(
  response: Response,
): Response {
  if (!response.handlerConflict) return response;
  const { uniqueKey, handler, pendingHandler, replaced } = response.handlerConflict;
  const [kept, lost] = replaced ? [handler, pendingHandler] : [pendingHandler, handler];
  warnOnce(
    'SYNOD_HANDLERS_MERGED',
    `${lost} ${kept}`,
    `${describe(lost)} will not run, because uniqueKey ${JSON.stringify(uniqueKey)} merged it with ${describe(kept)}. ` +
      "A unique key applies to its whole queue: put the handler's name into the key.",
  );
  return response;
}

function describe(handler: string): string {
  return handler === '' ? 'a job without a handler' : `a job of the handler ${handler}`;
}
