import type { RunList } from '../api/types.js';

/** The most steps that the grid shows at once, which keeps the page quick for a large workflow. */
export const MAX_ROWS = 50;

/** Returns the steps whose names contain `search`, in their order. If too many match, failed steps are kept first. */
export function shownSteps(steps: RunList['steps'], search: string): RunList['steps'] {
  const wanted = search.trim().toLowerCase();
  const matches = steps.filter(({ name }) => name.toLowerCase().includes(wanted));
  const failed = matches.filter(({ states }) => /[fp]/.test(states));
  const others = matches.filter(({ states }) => !/[fp]/.test(states));
  const kept = new Set([...failed, ...others].slice(0, MAX_ROWS));
  return matches.filter((step) => kept.has(step));
}
