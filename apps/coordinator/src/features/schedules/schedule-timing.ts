import { ContractError } from '@synod/contracts';
import type { TimingFields, TimingQuery } from '@synod/contracts';
import { CronError, nominalTimes, parseTiming, timingFieldOf } from '@synod/cron';
import type { NominalTimes } from '@synod/base';

/**
 * Parses a request's cron expression or interval into the times at which it fires. Throws `invalidRequest`, naming the
 * invalid field.
 */
export function timesOfRequest({ timing, names }: TimingQuery): NominalTimes {
  try {
    return nominalTimes(timing);
  } catch (error) {
    if (!(error instanceof CronError)) throw error;
    const violations = [{ field: names[timingFieldOf(error.facts)], description: error.message }];
    throw new ContractError({ code: 'invalidRequest', violations }, error.message, { cause: error });
  }
}

/** Parses a schedule's stored timing. Returns undefined if it can't be parsed because a newer version wrote it. */
export function timingOfRecord(text: string): TimingFields | undefined {
  try {
    return parseTiming(text);
  } catch (error) {
    if (error instanceof CronError) return undefined;
    throw error;
  }
}
