import { backoffMs } from '@synod/base';
import type { CancelTimer, Logger, Timers } from '@synod/base';
import type { HeldPromise, NodeId } from '@synod/consensus';
import { ballotToWire, workerHeardFromWire } from '@synod/contracts';
import type { WorkerHeard } from '@synod/contracts';
import type {
  WireForwardRequestInput,
  WireForwardResponse,
  WireHeartbeatRequestInput,
  WireHeldPromiseInput,
} from '@synod/wire';

/**
 * The methods that `LeaderLink` uses of the gRPC `Forward` stream, over which a follower sends requests to the leader.
 */
export interface ForwardCall {
  write(request: WireForwardRequestInput): boolean;
  on(event: 'error', listener: (error: Error) => void): unknown;
  on(event: 'end', listener: () => void): unknown;
  on(event: 'data', listener: (response: WireForwardResponse) => void): unknown;
  cancel(): void;
}

/**
 * Thrown when the connection to the leader broke, or the other node turned out not to be the leader. The outcome of the
 * request is unknown.
 */
export class LinkBroken extends Error {
  override readonly name = 'LinkBroken';
}

interface Request {
  resolve: (response: WireForwardResponse) => void;
  reject: (error: Error) => void;
}

export interface LeaderLinkModules {
  /** Opens a stream to the leader. Returns undefined if the leader is not in this node's list of members. */
  readonly open: (leader: NodeId) => ForwardCall | undefined;
  /**
   * Returns this node's current Paxos promise. Before serving a read, the leader needs a quorum to confirm that it
   * still leads. This node attaches its promise to such requests, and the leader counts the promise as this node's
   * confirmation.
   */
  readonly promise: () => HeldPromise | undefined;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Called whenever the link connects or reconnects, so that unanswered commands can be resent. */
  readonly ready: () => void;
}

/** The first reconnect delay. It doubles with each consecutive failure. */
const RECONNECT_MIN_MS = 50;
const RECONNECT_MAX_MS = 1_000;

/**
 * A follower's connection to the leader. Over it, the follower forwards commands and worker heartbeats, and asks which
 * slot it must apply before serving a read.
 */
export class LeaderLink {
  private leader: NodeId | undefined;
  private call: ForwardCall | undefined;
  private readonly requests = new Map<string, Request>();
  private nextRequestId = 1;
  private cancelReconnect: CancelTimer = () => undefined;
  /** How many consecutive connections broke before the leader answered anything. */
  private failures = 0;

  constructor(private readonly modules: LeaderLinkModules) {}

  /** Connects to a new leader. Pass undefined when this node leads or no leader is known. */
  setLeader(leader: NodeId | undefined): void {
    if (leader === this.leader) return;
    this.leader = leader;
    this.failures = 0;
    this.disconnect();
    this.connect();
  }

  /** How many requests the leader has not answered yet. */
  get requestCount(): number {
    return this.requests.size;
  }

  /** True while a stream to the leader is open or being opened. */
  get isUp(): boolean {
    return this.call !== undefined;
  }

  stop(): void {
    this.leader = undefined;
    this.disconnect();
  }

  /**
   * Resolves when the leader has applied or refused every command. Rejects if the link breaks: the outcome is then
   * unknown.
   */
  sendCommands(commands: readonly Uint8Array[]): Promise<WireForwardResponse> {
    return this.request({ commands: { commands } });
  }

  /**
   * Asks the leader for its applied slot. Once this node has applied that slot too, it can serve a linearizable read.
   */
  async readIndex(): Promise<number> {
    const response = await this.request({ readIndex: {}, promise: this.promise() });
    if (!response.readIndexed) throw new LinkBroken('the leader refused the read');
    return Number(response.readIndexed.appliedSlot);
  }

  relayHeartbeats(
    heartbeats: WireHeartbeatRequestInput[],
    disconnected: WireHeartbeatRequestInput[],
    nodes: WireHeartbeatRequestInput[] = [],
  ): Promise<WireForwardResponse> {
    return this.request({ heartbeats: { heartbeats, disconnected, nodes }, promise: this.promise() });
  }

  /** Sends this node's state hashes to the leader, and resolves with the hashes that a majority agrees on. */
  async compareStates(
    nodeId: NodeId,
    hashes: readonly { readonly slot: number; readonly hash: string }[],
  ): Promise<{ slot: number; hash: string }[]> {
    const wire = hashes.map(({ slot, hash }) => ({ slot: String(slot), hash }));
    const response = await this.request({ stateHashes: { nodeId, hashes: wire } });
    if (!response.stateHashesAgreed) throw new LinkBroken('the leader did not compare the state hashes');
    return response.stateHashesAgreed.hashes.map(({ slot, hash }) => ({ slot: Number(slot), hash }));
  }

  /** Asks the leader for its heartbeat information about one worker, or about all online workers if no id is given. */
  async workersHeard(workerId = ''): Promise<readonly WorkerHeard[]> {
    const response = await this.request({ workersHeard: { workerId } });
    if (!response.workersHeard) throw new LinkBroken('the leader returned no worker information');
    return response.workersHeard.workers.map(workerHeardFromWire);
  }

  private promise(): WireHeldPromiseInput | null {
    const promise = this.modules.promise();
    return promise === undefined ? null : { ...promise, ballot: ballotToWire(promise.ballot) };
  }

  private request(message: WireForwardRequestInput): Promise<WireForwardResponse> {
    const call = this.call;
    if (call === undefined) return Promise.reject(new LinkBroken('no link to a leader'));
    const requestId = String(this.nextRequestId++);
    return new Promise((resolve, reject) => {
      this.requests.set(requestId, { resolve, reject });
      call.write({ ...message, requestId });
    });
  }

  private connect(): void {
    if (this.leader === undefined) return;
    const call = this.modules.open(this.leader);
    if (call === undefined) return this.connectLater();
    this.call = call;
    call.on('data', (response) => {
      this.failures = 0;
      const request = this.requests.get(response.requestId);
      this.requests.delete(response.requestId);
      request?.resolve(response);
    });
    const broken = (): void => {
      if (this.call !== call) return;
      this.disconnect();
      this.connectLater();
    };
    call.on('error', broken);
    call.on('end', broken);
    this.modules.ready();
  }

  private connectLater(): void {
    this.failures += 1;
    const delayMs = backoffMs(this.failures, RECONNECT_MIN_MS, RECONNECT_MAX_MS);
    this.modules.logger.debug({ leader: this.leader, delayMs }, 'the link to the leader broke');
    this.cancelReconnect = this.modules.timers.after(delayMs, () => {
      this.connect();
    });
  }

  private disconnect(): void {
    this.cancelReconnect();
    const call = this.call;
    this.call = undefined;
    call?.cancel();
    const unanswered = [...this.requests.values()];
    this.requests.clear();
    for (const request of unanswered) request.reject(new LinkBroken('the link to the leader broke'));
  }
}
