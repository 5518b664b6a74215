import type { JobsState } from '../../model/jobs-state.js';
import type { EndedRun, Facts, IncidentRecord } from '../../model/records/cluster/notification.js';
import { end } from '../../services/notifications/incidents.js';

/** Moves incidents, unsent messages and warnings back to the state machine's time, which has just fallen. */
export function rewindAlerts(state: JobsState): void {
  const { incidents, outbox, keyDrops, timeMs } = state;
  for (const message of outbox.all()) {
    if ((message.nextTryMs ?? 0) > timeMs) outbox.set({ ...message, nextTryMs: timeMs });
  }
  for (const incident of incidents.all()) {
    const rewound = rewoundIncident(incident, timeMs);
    incidents.set(rewound);
    // A schedule isn't late for a time that has yet to come.
    if (!rewound.isOver && (rewound.facts.nominalMs ?? 0) > timeMs) end(state, rewound, 'changed');
  }
  for (const drops of keyDrops.all()) {
    const aheadMs = drops.lastAtMs - timeMs;
    if (aheadMs <= 0) continue;
    keyDrops.set({ ...drops, lastAtMs: timeMs, warnsUntilMs: Math.max(0, drops.warnsUntilMs - aheadMs) });
  }
}

/** The incident's end keeps its distance from the last alert. */
function rewoundIncident(incident: IncidentRecord, timeMs: number): IncidentRecord {
  const { facts, sinceMs, lastAtMs, toldAtMs, ends } = incident;
  const aheadMs = Math.max(0, lastAtMs - timeMs);
  return {
    ...incident,
    facts: rewoundFacts(facts, timeMs),
    sinceMs: Math.min(sinceMs, timeMs),
    lastAtMs: lastAtMs - aheadMs,
    toldAtMs: Math.min(toldAtMs, timeMs),
    ends: ends && { ...ends, atMs: Math.max(0, ends.atMs - aheadMs) },
  };
}

/** Only the success of a later run ends the alert about a failed run, so no failed run may stay in the future. */
function rewoundFacts(facts: Facts, timeMs: number): Facts {
  const { failedRuns } = facts;
  if (failedRuns === undefined) return facts;
  const rewind = (run: EndedRun): EndedRun =>
    run.endedAtMs <= timeMs ? run : { ...run, nominalMs: Math.min(run.nominalMs, timeMs), endedAtMs: timeMs };
  return { ...facts, failedRuns: { ...failedRuns, open: failedRuns.open.map(rewind) } };
}
