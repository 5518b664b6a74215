import type { JobSpec } from '../api/types.js';

export const POLICIES: Readonly<Record<NonNullable<JobSpec['placement']>, string>> = {
  leastLoaded: 'Least loaded',
  consistentHash: 'Consistent hash',
  boundedHash: 'Bounded hash',
  random: 'Random',
  roundRobin: 'Round robin',
  weightedRoundRobin: 'Weighted round robin',
  powerOfChoices: 'Power of choices',
  binPack: 'Bin pack',
  spread: 'Spread',
};
