import { warnOnce } from '../warnings.js';

/** Emits the warning in the response to a submission. Returns the response. */
export function warnOfSubmission<Response extends { readonly warning?: string | undefined }>(
  response: Response,
): Response {
  if (response.warning) warnOnce('SYNOD_TOO_MANY_ITEMS', response.warning, response.warning);
  return response;
}
