import { TypedError } from '@synod/base';

export type CronErrorFacts =
  /** One field of a cron expression is invalid, or the whole expression if `field` is `expression`. */
  | { readonly code: 'cronInvalid'; readonly field: string; readonly value: string; readonly allowed: string }
  /** Every field is valid, but no date matches them all, as in 30 February. */
  | { readonly code: 'cronNeverDue'; readonly expression: string }
  | { readonly code: 'timeZoneUnknown'; readonly timeZone: string }
  | { readonly code: 'intervalInvalid'; readonly field: string; readonly value: string; readonly allowed: string }
  /** The text wasn't written by {@link formatTiming}, or was written by a newer version. */
  | { readonly code: 'timingUnreadable' };

/** A schedule's timing is invalid. The message names the wrong field and the allowed values. */
export class CronError extends TypedError<CronErrorFacts> {}

export function cronInvalid(field: string, value: string, allowed: string): CronError {
  const where = field === 'expression' ? 'The cron expression' : `The field ${field} of the cron expression`;
  return new CronError(
    { code: 'cronInvalid', field, value, allowed },
    `${where} is "${value}": allowed is ${allowed}.`,
  );
}

/** Returns the field of a timing that an error is about. */
export function timingFieldOf(facts: CronErrorFacts): 'expression' | 'timeZone' | 'everyMs' | 'offsetMs' {
  switch (facts.code) {
    case 'timeZoneUnknown':
      return 'timeZone';
    case 'intervalInvalid':
      return facts.field === 'every' ? 'everyMs' : 'offsetMs';
    case 'cronInvalid':
    case 'cronNeverDue':
    case 'timingUnreadable':
      return 'expression';
  }
}
