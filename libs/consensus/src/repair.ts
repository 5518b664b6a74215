import type { Acceptor } from './acceptor.js';
import type { Catchup } from './catchup.js';
import type { Environment } from './environment.js';
import type { FetchedBody } from './messages.js';
import type { NodeId, Slot } from './types.js';

interface RepairFetch {
  readonly peer: NodeId;
  readonly fromSlot: Slot;
  readonly sentAtMs: number;
}

/**
 * Repairs committed log entries whose copy on this node's disk is damaged. It fetches them from a peer in the
 * background, one request at a time.
 *
 * This replica has already applied these entries, but still needs them: to send to lagging peers, and to replay after a
 * restart. If all peers have already deleted an entry, the repair is abandoned. The damaged record then stays until
 * this node trims that part of its own log.
 */
export class Repair {
  /** The slots that await repair, in ascending order. */
  private damaged: Slot[];
  private readonly givenUp = new Set<Slot>();
  private fetch: RepairFetch | undefined;
  private attempts = 0;

  constructor(
    private readonly env: Environment,
    private readonly acceptor: Acceptor,
    private readonly catchup: Catchup,
    damagedSlots: readonly Slot[],
  ) {
    this.damaged = damagedSlots.filter((slot) => this.matters(slot)).sort((left, right) => left - right);
  }

  /** The number of damaged log entries that await repair. */
  get length(): number {
    return this.damaged.length;
  }

  /**
   * True if this node's copy of the slot's log entry is damaged. When a peer asks for such an entry, this node answers
   * that the entry was deleted, rather than making the peer wait for the repair. Otherwise two nodes with the same
   * damaged slot could wait for each other forever (pitfall P19).
   */
  isUnreadable(slot: Slot): boolean {
    return this.givenUp.has(slot) || this.damaged.includes(slot);
  }

  /** Queues a slot for repair after a log read found it damaged. A slot that is already trimmed is ignored. */
  add(slot: Slot): void {
    if (!this.matters(slot) || this.damaged.includes(slot) || this.givenUp.has(slot)) return;
    this.damaged = [...this.damaged, slot].sort((left, right) => left - right);
  }

  onTick(): void {
    const { env } = this;
    if (this.damaged.length === 0 && this.givenUp.size === 0) return;
    this.forgetTrimmed();
    if (this.fetch !== undefined) {
      if (env.nowMs - this.fetch.sentAtMs < env.options.resendAfterMs) return;
      this.fetch = undefined;
      this.attempts += 1;
    }
    if (!env.mayWrite || this.acceptor.installingSlot !== undefined) return;
    for (const slot of this.damaged) if (this.tryRepair(slot)) return;
  }

  onDisconnected(peer: NodeId): void {
    if (this.fetch?.peer !== peer) return;
    this.fetch = undefined;
    this.attempts += 1;
  }

  /**
   * Handles log entries fetched from a peer, and uses them to repair any damaged slots among them. Returns true if this
   * class requested the entries, and false if they were requested to catch up with the log.
   */
  onFetched(from: NodeId, { entries }: FetchedBody): boolean {
    for (const { slot, entry } of entries) {
      if (!this.damaged.includes(slot) || !this.matters(slot) || !this.env.mayWrite) continue;
      this.acceptor.rewriteChosen(slot, entry);
      this.repaired(slot);
    }
    const { fetch } = this;
    if (fetch?.peer !== from) return false;
    const first = entries[0];
    const answers = first === undefined ? !this.catchup.asks(from) : first.slot === fetch.fromSlot;
    if (!answers) return false;
    this.fetch = undefined;
    if (first === undefined) this.attempts += 1;
    return true;
  }

  /**
   * Tries to repair one damaged log entry. If the entry is still in memory, it is written to disk again. Otherwise it
   * is requested from a peer. The repair is abandoned once all peers have deleted the entry. Returns false if no peer
   * can be asked yet.
   */
  private tryRepair(slot: Slot): boolean {
    const { env, acceptor, catchup } = this;
    const held = acceptor.log.get(slot);
    if (held !== undefined) {
      acceptor.rewriteChosen(slot, held.entry);
      this.repaired(slot);
      return true;
    }
    const { others } = env.membership;
    const holders = others.filter((peer) => catchup.trimmedThroughOf(peer) < slot);
    if (holders.length === 0) {
      this.damaged = this.damaged.filter((each) => each !== slot);
      this.givenUp.add(slot);
      env.counters.recordsGivenUp += 1;
      return true;
    }
    const able = holders.filter((peer) => catchup.chosenThroughOf(peer) >= slot);
    const peer = able[this.attempts % Math.max(1, able.length)];
    if (peer === undefined) return false;
    this.fetch = { peer, fromSlot: slot, sentAtMs: env.nowMs };
    env.counters.fetchesSent += 1;
    env.outbox.send(peer, { type: 'fetch', fromSlot: slot, throughSlot: this.endOfRun(slot) });
    return true;
  }

  private endOfRun(slot: Slot): Slot {
    let end = slot;
    for (const next of this.damaged) if (next === end + 1) end = next;
    return end;
  }

  private repaired(slot: Slot): void {
    this.damaged = this.damaged.filter((each) => each !== slot);
    this.env.counters.recordsRepaired += 1;
  }

  private matters(slot: Slot): boolean {
    return slot > this.acceptor.trimmedThroughSlot && slot <= this.acceptor.chosenThroughSlot;
  }

  private forgetTrimmed(): void {
    const { trimmedThroughSlot } = this.acceptor;
    if ((this.damaged[0] ?? Infinity) <= trimmedThroughSlot) {
      this.damaged = this.damaged.filter((slot) => slot > trimmedThroughSlot);
    }
    for (const slot of this.givenUp) if (slot <= trimmedThroughSlot) this.givenUp.delete(slot);
  }
}
