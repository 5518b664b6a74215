import type { WireOutdatedInput } from '@synod/wire';

/** Why a run is outdated. `scheduleId` is undefined if the caller may not read that schedule. */
export interface ShownOutdated {
  readonly scheduleId: string | undefined;
  readonly date: string;
  readonly cause: string;
  readonly replaced: boolean;
}

const PREDICATES: Readonly<Record<string, string>> = {
  runsAgain: 'is running again after this run had used it',
  ranAgain: 'ran again after this run had used it',
  failed: 'ran again without success after this run had used it',
  arrived: 'succeeded after this run had gone on without it',
  outdated: 'is outdated itself, and this run has used it',
};

export function outdatedToWire({ scheduleId, date, cause, replaced }: ShownOutdated): WireOutdatedInput {
  const day =
    scheduleId === undefined ? `the day ${date} of a schedule that your token can't read` : `${scheduleId} of ${date}`;
  const message = `${day} ${PREDICATES[cause] ?? 'has changed since this run used it'}`;
  return { schedule: scheduleId ?? '', date, cause, message, replaced };
}
