import { RequestRefusedError } from '@synod/contracts';
import type { ScheduleRecord } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { notKeptOf } from '../../api/not-kept.js';
import type { Horizons } from '../../api/not-kept.js';
import type { RunArchive } from './missing-times.js';
import { RunReader } from './run-reader.js';
import type { RunSources } from './run-reader.js';

export interface RunArchiveSources extends RunSources {
  readonly history: RunSources['history'] & Horizons;
  /** When this coordinator last lost records of finished jobs for good, if it has. */
  readonly lastLossMs: () => number | undefined;
}

/** Returns the runs of a schedule, from the state and the history, for one call. */
export function runArchive(sources: RunArchiveSources, schedule: ScheduleRecord, call: CallContext): RunArchive {
  const { scheduleId, createdAtMs } = schedule;
  return {
    async *since(sinceMs) {
      for await (const runs of new RunReader(sources).since(scheduleId, sinceMs)) {
        // A search that outlasts its call must not end in a backfill that the caller believes to have failed.
        if (call.signal.aborted) throw new RequestRefusedError({ code: 'shuttingDown' });
        yield runs;
      }
    },
    notKept() {
      const pruned = notKeptOf(sources.history, { schedule: scheduleId, sinceMs: createdAtMs }, call);
      const lostMs = sources.lastLossMs() ?? 0;
      if (lostMs <= (pruned?.beforeMs ?? createdAtMs)) return pruned;
      return { beforeMs: lostMs, reason: 'this coordinator has lost records of finished jobs' };
    },
  };
}
