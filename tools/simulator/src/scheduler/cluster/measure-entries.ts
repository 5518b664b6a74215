import type { AppliedEntry, CheckedJobsStateMachine, MeasuredEntry } from '@synod/jobs';

/**
 * Makes a coordinator's state machine measure each entry that it applies, because the checkers need to know which command
 * has caused an event. Returns a function that finds the measurement of the latest entry.
 */
export function measureEntries(machine: CheckedJobsStateMachine): (applied: AppliedEntry) => MeasuredEntry {
  let latest: MeasuredEntry | undefined;
  machine.apply = (slot, envelopes) => {
    latest = machine.measureWork(slot, envelopes);
    return latest.applied;
  };
  // An entry that changes the group's members has no commands, and doesn't go through `apply`.
  return (applied) => (latest?.applied === applied ? latest : { applied, jobIds: new Set(), commandEnds: [] });
}
