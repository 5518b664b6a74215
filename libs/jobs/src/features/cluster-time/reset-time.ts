import { MAX_STOPPED_HANDLER_WAIT_MS } from '../../life-cycle/clean-up-clock.js';
import { handlersUnder } from '../../life-cycle/successors.js';
import { shortenWaits } from '../../life-cycle/shorten-waits.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { Limiter } from '../../model/tables/queues/limiter.js';
import type { TimedPause } from '../../model/tables/queues/queue-setup.js';
import { restartRates } from './restart-rates.js';
import { restartSchedules } from './restart-schedules.js';
import { rewindAlerts } from './rewind-alerts.js';
import { resumeParents } from './resume-parents.js';

/**
 * The clocks of two leaders may differ by less than this. Such a step back corrects nothing, and could make a schedule
 * fire twice. Changing the value needs a new feature level.
 */
const SMALLEST_STEP_BACK_MS = 1_000;

/**
 * Sets the state machine's time to the command's timestamp. This is the only way in which that time can fall.
 *
 * Every record that would otherwise wait for the abandoned time is moved to the new time. Jobs are the exception: there
 * may be millions of them, and nothing says which of their times a user has chosen. Idempotency keys and webhook
 * deliveries keep their times too, and are only remembered for longer (ADR 0083).
 */
export function resetTime(state: JobsState, entry: EntryContext, stampMs: number): StoredReply {
  rewindHold(state, stampMs);
  // A later timestamp has already moved the time, unless the cluster is on hold. The release moves it in that case.
  if (state.timeMs - stampMs < SMALLEST_STEP_BACK_MS) return { type: 'timeReset', schedules: 0 };
  state.valueStore.keepClockAhead(state.timeMs - stampMs);
  const abandonedMs = state.timeMs;
  state.timeMs = stampMs;
  entry.timeMs = stampMs;
  state.timeResets.set({ order: state.nextOrder(), slot: entry.slot });
  rewindAlerts(state);
  restartRates(state);
  rewindTimedPauses(state, abandonedMs);
  rewindUploads(state);
  resumeParents(state, entry);
  const handlers = handlersUnder(state, [...state.workers.stoppedHandlers.keys()]);
  shortenWaits(state, entry, handlers, stampMs + MAX_STOPPED_HANDLER_WAIT_MS);
  for (const { workerId, sinceMs } of state.workers.holds()) {
    if (sinceMs > stampMs) state.workers.setHold(workerId, undefined);
  }
  return { type: 'timeReset', schedules: restartSchedules(state, entry) };
}

/** A cluster that was restored under a wrong clock could otherwise not be released until that time has come. */
function rewindHold({ hold, held }: JobsState, timeMs: number): void {
  if (hold === undefined) return;
  const assigned = hold.recovery?.assigned;
  // The release would move the time forward again, to the latest of these runs.
  const runs = assigned?.runs.map((run) => ({ ...run, nominalMs: Math.min(run.nominalMs, timeMs) })) ?? [];
  held.begin({
    ...hold,
    restoredAtMs: Math.min(hold.restoredAtMs, timeMs),
    ...(hold.recovery && assigned && { recovery: { ...hold.recovery, assigned: { ...assigned, runs } } }),
  });
}

/** A timed pause keeps the time that it had left. */
function rewindTimedPauses(state: JobsState, abandonedMs: number): void {
  const { setups, keySetups, timeMs } = state;
  const rewound = ({ untilMs, reason }: TimedPause) => ({
    untilMs: timeMs + Math.max(1, untilMs - abandonedMs),
    reason,
  });
  for (const setup of state.allSetups()) {
    const limiter = state.limiterOf(setup.queue) as Limiter;
    if (setup.timedPause) setups.setTimedPause(setup, rewound(setup.timedPause), timeMs);
    for (const { key, settings } of setup.keys.ascending()) {
      if (settings.timedPause)
        keySetups.set(limiter, key, { ...settings, timedPause: rewound(settings.timedPause) }, timeMs);
    }
  }
}

function rewindUploads({ staged, bundles, timeMs }: JobsState): void {
  staged.rewindTo(timeMs);
  for (const archive of bundles.archives()) {
    if (archive.usedAtMs > timeMs) bundles.set({ ...archive, usedAtMs: timeMs });
  }
}
