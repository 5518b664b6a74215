import type { WireMemberInput } from '@synod/wire';
import { agreedReadingMs } from '../../kernel/time/agreed-clock.js';

export interface ClockSurveyModules {
  readonly voterIds: () => readonly string[];
  /** Asks a voter for its status. Rejects if the voter is unreachable. */
  readonly statusOf: (id: string) => Promise<Pick<WireMemberInput, 'clockMs'> | null>;
  readonly monotonicMs: () => number;
}

/**
 * Asks all voters for their hosts' clocks, and returns the time that a majority of them shows now. Returns undefined if
 * no majority agrees.
 */
export async function surveyClocks({
  voterIds,
  statusOf,
  monotonicMs,
}: ClockSurveyModules): Promise<number | undefined> {
  const ids = voterIds();
  // The answers arrive at different times, so each is related to the monotonic clock.
  const readEpochMs = async (id: string): Promise<number[]> => {
    const status = await statusOf(id).catch(() => null);
    return status?.clockMs ? [Number(status.clockMs) - monotonicMs()] : [];
  };
  const epochMs = agreedReadingMs((await Promise.all(ids.map(readEpochMs))).flat(), ids.length);
  return epochMs === undefined ? undefined : Math.round(epochMs + monotonicMs());
}
