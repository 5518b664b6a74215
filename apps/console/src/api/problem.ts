/** A failed request, with a message for the user. `status` is the HTTP status, or 0 if there was no response. */
export class Problem extends Error {
  constructor(
    readonly status: number,
    message: string,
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

/** Names parameters as forms label them: `specs[0].paramValues["who"]: must match` becomes `who must match`. */
export function withParameterNames(message: string): string {
  return message.replace(/(?:(?:specs|jobs)\[\d+\]\.)?param(?:s|Values)\["([\w-]+)"\]:/g, '$1');
}

/** Catches the error for a job or schedule that has been deleted, or is hidden from the user's token. */
export function ignoreRefusal(error: unknown): undefined {
  if (isTransient(error)) throw error;
  return undefined;
}
