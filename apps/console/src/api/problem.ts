/**
 * A failed request, with a message for the user. `status` is the HTTP status, or 0 if there was no response. `code` is
 * the API's error code, if a coordinator has answered.
 */
export class Problem extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly code?: string,
  ) {
    super(message);
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Whether the error is temporary, so that a retry may succeed. */
export function isTransient(error: unknown): boolean {
  return error instanceof Problem && [0, 429, 502, 503, 504].includes(error.status);
}

/** Catches the error for a job or schedule that has been deleted, or is hidden from the user's token. */
export function ignoreRefusal(error: unknown): undefined {
  if (isTransient(error)) throw error;
  return undefined;
}
