import { performance } from 'node:perf_hooks';
import { assert } from '@synod/base';
import { commandsOf } from '@synod/consensus';
import type { AcceptedEntry, Ballot, LogWrite, NodeId, Slot } from '@synod/consensus';
import type { DirectoryLock } from '../directory-lock.js';
import type { FileLoss } from '../file-presence.js';
import { GroupCommit, killOwnProcess } from '../group-commit.js';
import { slotUnknown, StorageError, storeClosed } from '../storage-error.js';
import { encodeEntry } from './entry-record.js';
import type { EncodedEntry } from './entry-record.js';
import { isLowerBallot } from './log-store.js';
import type { LogIdentity, LogSegment, LogStore, LogStoreStats, RecoveredLog } from './log-store.js';
import { notePeer, recoverLog } from './recovery.js';
import type { LogState } from './log-state.js';
import type { SegmentLog } from './segments/segment-log.js';

export interface DurableLogStoreOptions {
  /** The directory of the log. */
  readonly directory: string;
  /** The maximum number of appends waiting for a flush. Default 65,536, far more than the Paxos code has in flight. */
  readonly maxQueuedAppends?: number;
  /** Called when a commit fails; the process must not carry on. Default: sends SIGKILL to this process. */
  readonly onFatal?: (error: Error) => void;
  readonly monotonicMs?: () => number;
  /**
   * A lower bound for the node's incarnation, a number that must increase with each restart. Pass the wall time in
   * milliseconds. The incarnation then exceeds every value that peers have seen, even after the disk was replaced or
   * rolled back. Default 1.
   */
  readonly leastIncarnation?: number;
}

/** The entries of one `append` call, encoded at the time of the call. */
type PendingEntries = readonly EncodedEntry[];

/** Implements `LogStore` on disk: it checks the writes, and groups them into commits. */
export class DurableLogStore implements LogStore {
  readonly identity: LogIdentity;
  readonly incarnation: number;

  readonly #stored: SegmentLog;
  readonly #lock: DirectoryLock;
  readonly #commits: GroupCommit<PendingEntries>;
  /** The state when the log was opened. Its flush counts reveal a node whose disk was replaced with an older copy. */
  readonly #found: LogState;
  // The next five fields include the writes that are still queued. The next commit stores them.
  #promised: Ballot;
  #chosenThroughSlot: Slot;
  #trimmedThroughSlot: Slot;
  #peers: ReadonlyMap<NodeId, string>;
  #heardFlushes: ReadonlyMap<string, number>;
  #hasAppended = false;
  #isClosed = false;

  constructor(options: DurableLogStoreOptions, stored: SegmentLog, lock: DirectoryLock) {
    const { state } = stored;
    this.identity = state.identity;
    this.incarnation = Math.max(state.incarnation + 1, options.leastIncarnation ?? 1);
    this.#stored = stored;
    this.#lock = lock;
    this.#found = state;
    this.#promised = state.promised;
    this.#chosenThroughSlot = state.chosenThroughSlot;
    this.#trimmedThroughSlot = state.trimmedThroughSlot;
    this.#peers = state.peers;
    this.#heardFlushes = state.heardFlushes;
    this.#commits = new GroupCommit({
      directory: options.directory,
      commit: (appends) => this.#commit(appends),
      onFatal: options.onFatal ?? killOwnProcess,
      monotonicMs: options.monotonicMs ?? (() => performance.now()),
      maxQueued: options.maxQueuedAppends ?? 65_536,
    });
  }

  /** Stores the new incarnation. This must finish before the node sends its first message. */
  start(): Promise<void> {
    return this.#commits.submit([]);
  }

  get flushesEver(): number {
    return this.#stored.state.flushes;
  }

  recover(imageSlot: Slot = 0): RecoveredLog {
    const stored = this.#stored;
    const recovered = recoverLog(
      {
        promised: this.#promised,
        chosenThroughHint: this.#chosenThroughSlot,
        lastSlot: stored.state.lastSlot,
        trimmedThroughSlot: stored.state.trimmedThroughSlot,
        peers: this.#peers,
        stateOf: (slot) => stored.stateOf(slot),
        read: (slot) => stored.read(slot),
      },
      imageSlot,
    );
    this.#trimmedThroughSlot = Math.max(this.#trimmedThroughSlot, recovered.trimmedThroughSlot);
    return { ...recovered, flushes: this.#found.flushes, heardFlushes: this.#found.heardFlushes };
  }

  append(writes: readonly LogWrite[]): Promise<void> {
    if (this.#isClosed) return Promise.reject(storeClosed());
    this.#hasAppended = true;
    const entries: EncodedEntry[] = [];
    let isHintOnly = true;
    for (const write of writes) {
      isHintOnly &&= write.kind === 'chosenThrough' && write.isAwaited !== true;
      this.#note(write, entries);
    }
    return isHintOnly ? Promise.resolve() : this.#commits.submit(entries);
  }

  #note(write: LogWrite, entries: EncodedEntry[]): void {
    switch (write.kind) {
      case 'chosenThrough':
        this.#chosenThroughSlot = Math.max(this.#chosenThroughSlot, write.slot);
        return;
      case 'promised':
        assert(!isLowerBallot(write.ballot, this.#promised), 'I1 promised never falls');
        this.#promised = write.ballot;
        return;
      case 'accepted':
        assert(write.accepted.slot > this.#trimmedThroughSlot, 'I7 nothing is accepted below the trim');
        entries.push(encodeEntry(write.accepted));
        return;
      case 'trimmed':
        this.#trimmedThroughSlot = Math.max(this.#trimmedThroughSlot, write.throughSlot);
        return;
      case 'peer': {
        const peers = new Map(this.#peers);
        if (notePeer(peers, write.nodeId, write.storageId)) this.#peers = peers;
        return;
      }
      case 'heardFlushes':
        this.#heardFlushes = new Map(write.byStorageId);
        return;
    }
  }

  read(fromSlot: Slot, throughSlot: Slot, maxBytes: number): readonly AcceptedEntry[] {
    if (this.#isClosed) throw storeClosed();
    const lastSlot = Math.min(throughSlot, this.#stored.state.lastSlot);
    const found: AcceptedEntry[] = [];
    let bytes = 0;
    for (let slot = Math.max(this.#trimmedThroughSlot + 1, fromSlot); slot <= lastSlot; slot++) {
      const accepted = this.#stored.read(slot);
      if (accepted === 'unknown' && found.length > 0) break;
      if (accepted === 'unknown') throw slotUnknown(slot);
      if (accepted === undefined) continue;
      for (const command of commandsOf(accepted.entry)) bytes += command.length;
      if (found.length > 0 && bytes > maxBytes) break;
      found.push(accepted);
    }
    return found;
  }

  filledSegments(): readonly LogSegment[] {
    return this.#stored.filledSegments();
  }

  stats(): LogStoreStats {
    const stored = this.#stored;
    return {
      flushes: this.#commits.flushes,
      lastFlushDurationMs: this.#commits.lastFlushDurationMs,
      oldestOutstandingFlushMs: this.#commits.oldestOutstandingMs,
      queuedAppends: this.#commits.queued,
      // Find the size only on demand. A coordinator polls the other fields a hundred times per second, and a hung disk
      // must not block that.
      get bytesOnDisk() {
        return stored.bytesOnDisk;
      },
    };
  }

  async findLostSegment(): Promise<FileLoss | undefined> {
    return this.#isClosed ? undefined : await this.#stored.findLostSegment();
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (this.#hasAppended) {
      // The log ends with a commit of its own. It stores the latest hint of what is chosen, and shows that the commit
      // before it was complete, so that damage there can't be mistaken for a torn write.
      if (this.#commits.queued > 0) await this.#commitState();
      await this.#commitState();
    }
    await this.#commits.close();
    await this.#stored.close();
    this.#lock.release();
  }

  /** Commits all queued appends. A later entry for a slot replaces an earlier one. */
  async #commit(appends: readonly PendingEntries[]): Promise<void> {
    const before = this.#stored.state;
    const trimmedThroughSlot = this.#trimmedThroughSlot;
    let lastSlot = Math.max(before.lastSlot, trimmedThroughSlot);
    const entries = new Map<Slot, EncodedEntry>();
    for (const append of appends) {
      for (const entry of append) {
        if (entry.slot > trimmedThroughSlot) entries.set(entry.slot, entry);
        if (entry.slot > lastSlot) lastSlot = entry.slot;
      }
    }
    const state: LogState = {
      identity: this.identity,
      flushes: before.flushes + 1,
      incarnation: this.incarnation,
      promised: this.#promised,
      trimmedThroughSlot,
      lastSlot,
      chosenThroughSlot: this.#chosenThroughSlot,
      peers: this.#peers,
      heardFlushes: this.#heardFlushes,
    };
    await this.#stored.commit(state, entries);
    if (this.#stored.hasGarbage) void this.#commitState();
  }

  /** Makes a commit that no caller depends on. */
  async #commitState(): Promise<void> {
    try {
      await this.#commits.submit([]);
    } catch (error) {
      // If the commit was refused, a later one does its work. If it failed, `onFatal` has already been called.
      if (!(error instanceof StorageError)) throw error;
    }
  }
}
