import type { Limit, RateLimit } from '../api/types.js';
import { exactly } from '../text/durations.js';
import { number } from '../text/format.js';
import { isPaused } from './pause.js';

export function rateText({ tokens, perMs }: RateLimit): string {
  return `${number(tokens)} in ${exactly(perMs)}`;
}

/** Describes the total rate of a queue or a named limit, which has `tokens` left. */
export function totalRateText(rate: RateLimit | undefined, tokens = 0): string {
  return rate ? `${rateText(rate)}; ${number(tokens)} may start now` : 'no limit';
}

/** Describes a concurrency limit and a rate, as in `2 at once, 10 in 1s`. Empty if there is neither. */
export function limitsText(maxRunning: number | undefined, rate: RateLimit | undefined): string {
  return [maxRunning && `${number(maxRunning)} at once`, rate && rateText(rate)].filter(Boolean).join(', ');
}

/** Names the part of a named limit that lets no job of its queues start, if there is one. */
export function blockOfLimit(limit: Limit): 'pause' | 'concurrency' | 'rate' | undefined {
  const { running, settings, tokens } = limit;
  if (isPaused(limit)) return 'pause';
  if (settings?.maxRunning && running >= settings.maxRunning) return 'concurrency';
  return tokens === 0 ? 'rate' : undefined;
}
