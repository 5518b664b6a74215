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

/** The result of a quorum's confirmation of the leader: the heartbeats that may be acknowledged, and its ballot. */
export interface ConfirmedMarks {
  readonly covered: readonly HeartbeatMark[];
  readonly ballot: Ballot;
}

export interface HeartbeatHubModules {
  readonly timers: Timers;
  readonly serving: () => boolean;
  /** Records a heartbeat in the leader's liveness data. On the leader, it is called as soon as a heartbeat arrives. */
  readonly recordHeartbeat: (workerId: string, incarnation: number, load: WorkerLoad | undefined) => void;
  readonly gone: (workerId: string, incarnation: number) => void;
  /** On the leader: resolves with its ballot once a quorum has confirmed it in a round that started after the call. */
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
  /** Whether the heartbeat was recorded on arrival, because this node was the leader then. */
  readonly recorded: boolean;
}

/** Heartbeats are collected for this long, so that one quorum confirmation of the leader covers all of them. */
const ROUND_MS = 100;
/**
 * The most leadership confirmations that may be unanswered. At the limit no new one starts, and only the latest
 * heartbeat of each worker is kept.
 */
const MAX_ROUNDS_IN_FLIGHT = 10;

/**
 * Acknowledges the heartbeats of the workers connected to this coordinator. A heartbeat is acknowledged only after a
 * quorum has confirmed the leader in a round that started after the heartbeat arrived, so a deposed leader never
 * extends a worker lease (P8). One round covers all heartbeats since the previous round.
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
    // A replaced process that is still running must not displace the heartbeat of its successor.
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
            // Acknowledge only the exact heartbeats that this round sent to the leader.
            if (known !== undefined && isSame(known.mark, mark)) known.acknowledge(known.mark, ballot);
          }
        },
        // There is no leader right now, so nothing is acknowledged. The next heartbeat tries again. Meanwhile the
        // worker's lease still counts from its last acknowledged heartbeat.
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
    // This node may have become leader after some heartbeats arrived. Recording them late is safe: it only delays
    // declaring a loss.
    for (const { mark, recorded } of batch.values())
      if (!recorded) this.modules.recordHeartbeat(mark.workerId, mark.incarnation, mark.load);
    return this.modules.confirmHere().then((ballot) => ({ covered, ballot }));
  }
}

/** The most disconnections queued for the leader. The leader detects any others by their missing heartbeats. */
const MAX_GONE = 10_000;

function isSame(left: HeartbeatMark, right: HeartbeatMark): boolean {
  return left.incarnation === right.incarnation && left.sequence === right.sequence;
}
