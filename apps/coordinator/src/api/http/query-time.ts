import { decodeDuration } from '@synod/config';
import { ContractError } from '@synod/contracts';
import { readTime, TimeError } from '@synod/cron';
import type { Route } from './route.js';

/** A query parameter that takes a time or duration in the same notation as a command-line flag. */
export interface TimeParameter {
  readonly description: string;
  readonly read: (name: string, text: string) => string | number;
}

/**
 * Declares a query parameter that takes a point in time. `about` is the first part of the parameter's description. The
 * value may also be a duration such as `2h`, which means two hours ago, or two hours from now if `ahead` is true.
 */
export function time(about: string, ahead = false): TimeParameter {
  return {
    description: `${about}, such as 2026-12-24T18:00Z, Unix time in seconds or milliseconds, or 2h for two hours ${ahead ? 'from now' : 'ago'}.`,
    read(name, text) {
      const spanMs = decodeDuration(text);
      if (typeof spanMs === 'number' && spanMs > 0) return String(Math.max(0, Date.now() + (ahead ? spanMs : -spanMs)));
      try {
        return String(readTime(text));
      } catch (error) {
        throw error instanceof TimeError ? refusal(name, error.message) : error;
      }
    },
  };
}

const MAX_DURATION_MS = 2 ** 32 - 1;

export function duration(description: string): TimeParameter {
  return {
    description,
    read(name, text) {
      const durationMs = decodeDuration(text);
      if (typeof durationMs !== 'number') throw refusal(name, 'must be a duration with its unit, such as 500ms or 5m');
      return Math.min(durationMs, MAX_DURATION_MS);
    },
  };
}

/**
 * Adds query parameters that take a time to an HTTP route. The route's handler receives each value in milliseconds,
 * under the parameter's name plus `Ms`: `since` becomes `sinceMs`.
 */
export function withTimes(route: Route, times: Readonly<Record<string, TimeParameter>>): Route {
  const parameters = Object.entries(times).map(
    ([name, { description }]) => [name, { schema: { type: 'string' }, description }] as const,
  );
  return {
    ...route,
    query: { ...route.query, ...Object.fromEntries(parameters) },
    fieldNames: (field) => field.replace(/^filter\./, '').replace(/_ms$/, ''),
    handle: ({ query, ...input }) => {
      const read = Object.entries(query).map(([name, value]): [string, unknown] => {
        const typed = times[name];
        return typed === undefined ? [name, value] : [`${name}Ms`, typed.read(name, value as string)];
      });
      return route.handle({ ...input, query: Object.fromEntries(read) });
    },
  };
}

function refusal(field: string, description: string): Error {
  return new ContractError({ code: 'invalidRequest', violations: [{ field, description }] }, `${field} ${description}`);
}
