import type { CancelTimer, Timers } from '@synod/base';
import type { Ballot } from '@synod/consensus';
import type { WorkerLoad } from '@synod/contracts';

/** One heartbeat, identified by the worker's incarnation (which grows with each restart) and a sequence number. */
export interface HeartbeatMark {
  readonly workerId: string;
  readonly incarnation: number;
  readonly sequence: number;
  /** The load of the worker's host. For display only; no decision depends on it. */
  readonly load?: WorkerLoad;
}

/**
 * The result of asking a quorum to confirm that the leader still leads: the heartbeats that may now be acknowledged,
 * and the leader's ballot.
 */
export interface ConfirmedMarks {
  readonly covered: readonly HeartbeatMark[];
  readonly ballot: Ballot;
}

export interface HeartbeatHubModules {
  readonly timers: Timers;
  readonly serving: () => boolean;
  /**
   * On the leader: records that a worker is alive. Called as soon as its heartbeat arrives, before it is acknowledged.
   */
  readonly recordHeartbeat: (workerId: string, incarnation: number, load: WorkerLoad | undefined) => void;
  readonly gone: (workerId: string, incarnation: number) => void;
  /**
   * Used on the leader. Asks a quorum to confirm that this node still leads, and resolves with this node's ballot. The
   * answers must be to a request that was sent after this call began.
   */
  readonly confirmHere: () => Promise<Ballot>;
  /**
   * On a follower: relays heartbeats and disconnections to the leader in one message. Resolves with the confirmed
   * heartbeats and the leader's ballot.
   */
  readonly confirmAtLeader: (
    marks: readonly HeartbeatMark[],
    gone: readonly HeartbeatMark[],
  ) => Promise<ConfirmedMarks>;
}

/** Acknowledges one heartbeat to its worker. */
export type Acknowledge = (mark: HeartbeatMark, ballot: Ballot) => void;

interface Arrived {
  readonly mark: HeartbeatMark;
  readonly acknowledge: Acknowledge;
  /**
   * True if this heartbeat was already passed to `recordHeartbeat`. That happens on arrival if this node is the leader
   * at that time.
   */
  readonly recorded: boolean;
}

/**
 * How long worker heartbeats are collected into one batch. Before a heartbeat is acknowledged, a quorum must confirm
 * that the leader still leads. Batching lets one confirmation serve many heartbeats.
 */
const ROUND_MS = 100;
/**
 * The most batches of heartbeats that may be waiting for the leader's confirmation at once. At this limit, new
 * heartbeats are held back, and only the latest one of each worker is kept.
 */
const MAX_ROUNDS_IN_FLIGHT = 10;

/**
 * Acknowledges the heartbeats of the workers connected to this coordinator. An acknowledgement extends the worker's
 * lease, which a deposed leader must never do (pitfall P8). So heartbeats are collected into a batch, then a quorum is
 * asked to confirm that the leader still leads, and only then is the batch acknowledged.
 */
export class HeartbeatHub {
  private arrived = new Map<string, Arrived>();
  private gone: HeartbeatMark[] = [];
  private roundsInFlight = 0;
  private started = false;
  private cancelRound: CancelTimer | undefined;

  constructor(private readonly modules: HeartbeatHubModules) {}

  start(): void {
    this.started = true;
    this.scheduleRound();
  }

  stop(): void {
    this.started = false;
    this.cancelRound?.();
    this.cancelRound = undefined;
  }

  received(mark: HeartbeatMark, acknowledge: Acknowledge): void {
    const { workerId, incarnation, load } = mark;
    const recorded = this.modules.serving();
    if (recorded) this.modules.recordHeartbeat(workerId, incarnation, load);
    const known = this.arrived.get(workerId);
    // A higher `incarnation` means a more recently started process of the same worker. Don't let a heartbeat from an
    // older process replace one from a newer process.
    if (known === undefined || known.mark.incarnation <= incarnation) {
      this.arrived.set(workerId, { mark, acknowledge, recorded });
    }
    this.scheduleRound();
  }

  /** Reports that the worker's session ended, so that the leader assigns it no new work until its next heartbeat. */
  disconnected(workerId: string, incarnation: number): void {
    const known = this.arrived.get(workerId);
    if (known !== undefined && known.mark.incarnation <= incarnation) this.arrived.delete(workerId);
    if (this.modules.serving()) this.modules.gone(workerId, incarnation);
    else if (this.gone.length < MAX_GONE) this.gone.push({ workerId, incarnation, sequence: 0 });
    this.scheduleRound();
  }

  private scheduleRound(): void {
    if (!this.started || (this.arrived.size === 0 && this.gone.length === 0)) return;
    this.cancelRound ??= this.modules.timers.after(ROUND_MS, () => {
      this.cancelRound = undefined;
      this.round();
    });
  }

  private round(): void {
    if (this.roundsInFlight >= MAX_ROUNDS_IN_FLIGHT) return this.scheduleRound();
    const { arrived: batch, gone } = this;
    this.arrived = new Map();
    this.gone = [];
    this.roundsInFlight += 1;
    this.confirm(batch, gone)
      .then(
        ({ covered, ballot }) => {
          for (const mark of covered) {
            const known = batch.get(mark.workerId);
            // Acknowledge a heartbeat only if it is exactly the one that was sent to the leader for confirmation.
            if (known !== undefined && isSame(known.mark, mark)) known.acknowledge(known.mark, ballot);
          }
        },
        // No leader confirmed these heartbeats, so leave them unacknowledged. That is safe, because the workers' leases
        // simply aren't extended. Their next heartbeats will try again.
        () => undefined,
      )
      .finally(() => {
        this.roundsInFlight -= 1;
      });
  }

  private confirm(batch: ReadonlyMap<string, Arrived>, gone: readonly HeartbeatMark[]): Promise<ConfirmedMarks> {
    const covered = [...batch.values()].map(({ mark }) => mark);
    if (!this.modules.serving()) return this.modules.confirmAtLeader(covered, gone);
    for (const { workerId, incarnation } of gone) this.modules.gone(workerId, incarnation);
    // Record the heartbeats that arrived before this node became leader. Recording them late makes them look more
    // recent than they are. That is safe: at worst, a dead worker is declared lost slightly later.
    for (const { mark, recorded } of batch.values())
      if (!recorded) this.modules.recordHeartbeat(mark.workerId, mark.incarnation, mark.load);
    return this.modules.confirmHere().then((ballot) => ({ covered, ballot }));
  }
}

/**
 * The most worker disconnections that a follower queues for sending to the leader. Further ones are dropped, and the
 * leader notices those workers when their heartbeats stop.
 */
const MAX_GONE = 10_000;

function isSame(left: HeartbeatMark, right: HeartbeatMark): boolean {
  return left.incarnation === right.incarnation && left.sequence === right.sequence;
}
