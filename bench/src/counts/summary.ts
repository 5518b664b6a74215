import { dirname } from 'node:path';
import { median } from '../report.js';
import type { CallSite } from './call-sites.js';

/** What one process did in one round. */
export interface Reading {
  readonly sites: readonly CallSite[];
  /** Undefined for a Python process. */
  readonly allocatedBytes: number | undefined;
}

/** The work of one process for one job. */
export interface Summary {
  /** The calls outside the runtime, in the round that had the fewest. */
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
 * Summarizes rounds of `jobs` jobs each. Work that is driven by the clock only ever adds to a round, and more so on a
 * slow machine. So the round with the fewest calls shows best what the jobs themselves take.
 */
export function summarize(rounds: readonly Reading[], jobs: number): Summary {
  const ownCalls = rounds.map(({ sites }) => totalCalls(sites.filter(({ isRuntime }) => !isRuntime)));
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

function totalCalls(sites: readonly CallSite[]): number {
  return sites.reduce((sum, { calls }) => sum + calls, 0);
}
