import type { Counts } from '../../common/counts.js';
import type { Checker } from './checker.js';
import type { GoverningSet } from './governing-sets.js';

/** Counts the membership changes in a simulation run by kind (added, removed, replaced), and adds them to `events`. */
export function countChanges(events: Counts, checker: Checker): void {
  const { all } = checker.members;
  all.slice(1).forEach((after, index) => {
    const before = all[index] as GoverningSet;
    const came = countOf(after, before);
    const left = countOf(before, after);
    const replaced = Math.min(came, left);
    events.add('membersReplaced', replaced);
    events.add('membersAdded', came - replaced);
    events.add('membersRemoved', left - replaced);
    const began = checker.firstLeaderAt(after.slot) ?? '';
    const wentOn = checker.firstLeaderAt(after.slot + 1);
    if (!after.voters.has(began)) events.add('leadersRemoved');
    else if (wentOn !== undefined && wentOn !== began) events.add('changesInherited');
  });
}

function countOf(of: GoverningSet, without: GoverningSet): number {
  return [...of.voters].filter((voter) => !without.voters.has(voter)).length;
}
