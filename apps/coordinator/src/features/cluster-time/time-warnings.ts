import type { WireMemberInput } from '@synod/wire';
import { AGREEMENT_MS, agreedReadingMs } from '../../kernel/time/agreed-clock.js';

const UNITS = [
  { name: 'days', ms: 86_400_000 },
  { name: 'hours', ms: 3_600_000 },
] as const;

/** Returns a warning if cluster time is far from the members' clocks. `aheadMs` is negative if it is behind them. */
export function timeWarnings(aheadMs: number): string[] {
  if (Math.abs(aheadMs) <= AGREEMENT_MS) return [];
  const distance = `cluster time is ${roughly(Math.abs(aheadMs))}`;
  return [
    aheadMs > 0
      ? `${distance} ahead of the coordinators' clocks, so jobs and schedules run at the wrong times: if the clocks are right, run synod cluster reset-time`
      : `${distance} behind the coordinators' clocks, and follows them within ten minutes: correct the clocks, or if they are right, run synod cluster reset-time`,
  ];
}

/** Like {@link timeWarnings}, from what the members report. Returns none unless a majority of their clocks agrees. */
export function timeWarningsOf(members: readonly WireMemberInput[], leaderId: string): string[] {
  const voters = members.filter(({ learner }) => learner !== true);
  const clocksMs = voters.flatMap(({ clockMs }) => (clockMs ? [Number(clockMs)] : []));
  const agreedMs = agreedReadingMs(clocksMs, voters.length);
  const clusterTimeMs = members.find(({ id }) => id === leaderId)?.clusterTimeMs;
  return agreedMs === undefined || !clusterTimeMs ? [] : timeWarnings(Number(clusterTimeMs) - agreedMs);
}

function roughly(durationMs: number): string {
  const unit = UNITS.find(({ ms }) => durationMs >= 2 * ms) ?? { name: 'min', ms: 60_000 };
  return `${Math.round(durationMs / unit.ms)} ${unit.name}`;
}
