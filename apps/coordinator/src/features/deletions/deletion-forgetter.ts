import type { Clock, Timers } from '@synod/base';
import { DEFAULT_JOBS_OPTIONS } from '@synod/jobs';
import type { Command, CommandReply, Deletion, JobId, JobsView } from '@synod/jobs';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';

export interface DeletionForgetterModules {
  readonly view: Pick<JobsView, 'deletions'>;
  /** All members, including those that are down or still joining. */
  readonly memberIds: () => readonly string[];
  /** Removes jobs from the task store, if there is one. Rejects while that store is unreachable. */
  readonly deleteStored: (jobIds: readonly JobId[]) => Promise<void>;
  readonly propose: (command: Command) => Promise<CommandReply>;
  /** The clock that stamps log entries. */
  readonly clock: Clock;
  readonly timers: Timers;
}

/**
 * How long a deletion stays in the state even if every member has purged it. It outlasts the reads, copies and retries
 * that were in flight, and the entries of a record cache that was unreachable.
 */
export const REMEMBERED_MS = 11 * 60_000;
/** Above this many deleted jobs, room for further deletions matters more than that margin. */
const CROWDED_JOBS = DEFAULT_JOBS_OPTIONS.maxPendingDeletions / 2;
const BATCH_SIZE = 5_000;
const CHECK_INTERVAL_MS = 1_000;

/** The leader task that removes deletions from the state, once no member and no store has their jobs any more. */
export class DeletionForgetter implements LeaderTask {
  readonly runsWhileHeld = true;
  readonly loops: readonly LeaderLoop[];

  constructor(private readonly modules: DeletionForgetterModules) {
    this.loops = [new LeaderLoop(() => this.check(), modules)];
  }

  private check(): number | Promise<number> {
    const { view, memberIds, clock } = this.modules;
    const { deletions } = view;
    const purgedThroughOrder = Math.min(...memberIds().map((memberId) => deletions.purgedThroughOrder(memberId)));
    const latestMs = deletions.size > CROWDED_JOBS ? Infinity : clock.wallMs() - REMEMBERED_MS;
    const due = deletions
      .after(0, BATCH_SIZE)
      .filter(({ order, atMs }) => order <= purgedThroughOrder && atMs <= latestMs);
    const newest = due.at(-1);
    return newest === undefined ? CHECK_INTERVAL_MS : this.forget(due, newest.order);
  }

  private async forget(due: readonly Deletion[], throughOrder: number): Promise<number> {
    const { deleteStored, propose } = this.modules;
    try {
      // The jobs have usually left the task store long ago. But a former leader's last write, or a failover of the
      // store, may have put them back.
      await deleteStored(due.flatMap(({ jobs }) => jobs.map(({ jobId }) => jobId)));
      await propose({ type: 'forgetDeletions', throughOrder });
    } catch {
      // The status of the task store shows its outage, and a lost leadership ends this task.
      return CHECK_INTERVAL_MS;
    }
    return due.length === BATCH_SIZE ? 0 : CHECK_INTERVAL_MS;
  }
}
