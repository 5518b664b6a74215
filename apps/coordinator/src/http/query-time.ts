import { ContractError } from '@synod/contracts';
import { readTime, TimeError } from '@synod/cron';

export const TIME_FORM = 'such as 2026-12-24T18:00Z, or Unix time in seconds or milliseconds';

/** A time as people type it into a query, in Unix milliseconds. Throws `invalidRequest`. */
export function timeOf(field: string, text: unknown): string | undefined {
  if (text === undefined) return undefined;
  try {
    return String(readTime(text as string));
  } catch (error) {
    if (!(error instanceof TimeError)) throw error;
    const violations = [{ field, description: error.message }];
    throw new ContractError({ code: 'invalidRequest', violations }, `${field} ${error.message}`);
  }
}
