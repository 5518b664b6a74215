import type { Timers } from '@synod/base';
import type { WorkerHeard } from '@synod/contracts';
import type { JobsView } from '@synod/jobs';
import type { WorkerLiveness } from './worker-liveness.js';

export interface LivenessReaderModules {
  readonly view: Pick<JobsView, 'worker' | 'workers'>;
  readonly liveness: Pick<WorkerLiveness, 'silentForMs' | 'eligible' | 'awaitsFirstHeartbeat' | 'loadOf'>;
  readonly timers: Timers;
  readonly serving: () => boolean;
  /** Asks the leader for its heartbeat data about one worker, or all workers. Rejects if no leader is connected. */
  readonly askLeader: (workerId: string | undefined) => Promise<readonly WorkerHeard[]>;
}

/**
 * How long to wait for the leader's data about worker heartbeats. The data is only displayed, so a long wait isn't
 * worthwhile.
 */
const LEADER_TIMEOUT_MS = 1_000;
const NOTHING: ReadonlyMap<string, WorkerHeard> = new Map();

/**
 * Gives any coordinator access to the leader's unreplicated data about workers: the time of each worker's last
 * heartbeat, and its load. The data is for display only. No quorum confirms it, so no decision may depend on it.
 */
export class LivenessReader {
  constructor(private readonly modules: LivenessReaderModules) {}

  /** Returns this node's heartbeat data about one worker, or all online workers. Only the leader has such data. */
  known(workerId?: string): WorkerHeard[] {
    const { view, liveness } = this.modules;
    const one = workerId === undefined ? undefined : view.worker(workerId);
    const workers = workerId === undefined ? view.workers() : one === undefined ? [] : [one];
    return workers
      .filter(({ state }) => state === 'online')
      .map(({ workerId: id, incarnation }) => ({
        workerId: id,
        heardAgoMs: liveness.silentForMs(id),
        // Just after an election, explanations must not blame workers whose next heartbeat is still to come.
        eligible: liveness.eligible(id, incarnation) || liveness.awaitsFirstHeartbeat(id),
        load: liveness.loadOf(id),
      }));
  }

  /** Returns the leader's heartbeat data by worker id, or an empty map if no leader answers in time. Never rejects. */
  async ask(workerId?: string): Promise<ReadonlyMap<string, WorkerHeard>> {
    if (this.modules.serving()) return byId(this.known(workerId));
    const { timers, askLeader } = this.modules;
    return new Promise((resolve) => {
      const cancel = timers.after(LEADER_TIMEOUT_MS, () => resolve(NOTHING));
      const answered = (result: ReadonlyMap<string, WorkerHeard>): void => {
        cancel();
        resolve(result);
      };
      askLeader(workerId).then(
        (workers) => answered(byId(workers)),
        () => answered(NOTHING),
      );
    });
  }
}

function byId(workers: readonly WorkerHeard[]): ReadonlyMap<string, WorkerHeard> {
  return new Map(workers.map((worker) => [worker.workerId, worker]));
}
