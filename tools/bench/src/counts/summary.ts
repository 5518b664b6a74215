import { dirname } from 'node:path';
import { median } from '../report.js';
import type { CallSite } from './call-sites.js';

/** What one process did in one round. */
export interface Reading {
  readonly sites: readonly CallSite[];
  /** Undefined for a Python process. */
  readonly allocatedBytes: number | undefined;
  /** How long the process's timers could run. */
  readonly elapsedMs: number;
}

/** The work of one process for one job. */
export interface Summary {
  /** The calls outside the runtime, less those that an idle process makes, in the round that had the fewest. */
  readonly ownCalls: number;
  /** The mean of all calls, which includes the runtime's, and those of timers, heartbeats and checkpoints. */
  readonly allCalls: number;
  /** The median of the rounds. */
  readonly allocatedBytes: number | undefined;
  /** The parts of `allCalls`. A function has an element for each round in which it was called. */
  readonly sites: readonly CallSite[];
}

export const GROUPINGS = ['folder', 'file', 'function'] as const;
export type Grouping = (typeof GROUPINGS)[number];

/**
 * Summarizes rounds of `jobs` jobs each. A slow machine adds work that is driven by the clock. Its steady part, such as
 * heartbeats, is subtracted at the rate of the `idle` reading. The rest, such as a checkpoint, misses some rounds.
 */
export function summarize(rounds: readonly Reading[], idle: Reading, jobs: number): Summary {
  const idleCallsPerMs = idle.elapsedMs === 0 ? 0 : ownCallsOf(idle) / idle.elapsedMs;
  const ownCalls = rounds.map((round) => ownCallsOf(round) - idleCallsPerMs * round.elapsedMs);
  const bytes = rounds.flatMap(({ allocatedBytes }) => allocatedBytes ?? []);
  const sites = rounds
    .flatMap((round) => round.sites)
    .map((site) => ({ ...site, calls: site.calls / jobs / rounds.length }));
  return {
    ownCalls: Math.min(...ownCalls) / jobs,
    allCalls: totalCalls(sites),
    allocatedBytes: bytes.length === 0 ? undefined : median(bytes) / jobs,
    sites,
  };
}

/** Adds up the calls of each folder, file or function. The one with the most calls comes first. */
export function callsBy(grouping: Grouping, sites: readonly CallSite[]): [place: string, calls: number][] {
  const totals = new Map<string, number>();
  for (const site of sites) {
    const place = placeOf(site, grouping);
    totals.set(place, (totals.get(place) ?? 0) + site.calls);
  }
  return [...totals].sort(([, a], [, b]) => b - a);
}

function placeOf({ file, name }: CallSite, grouping: Grouping): string {
  if (grouping === 'function') return `${file} ${name}`;
  if (grouping === 'file' || !file.includes('/')) return file;
  return /^node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? dirname(file);
}

function ownCallsOf({ sites }: Reading): number {
  return totalCalls(sites.filter(({ isRuntime }) => !isRuntime));
}

function totalCalls(sites: readonly CallSite[]): number {
  return sites.reduce((sum, { calls }) => sum + calls, 0);
}
