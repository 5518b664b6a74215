import { statSync } from 'node:fs';
import type { AcceptedEntry, Slot } from '@synod/consensus';
import { uint64Key } from '../../bytes.js';
import { guarded } from '../../lmdb-environment.js';
import type { EncodedEntry } from '../entry-record.js';
import type { SlotState } from '../recovery.js';
import type { LogState, StoredLog } from '../stored-log.js';
import { DigestLedger } from './digest-ledger.js';
import {
  encodeHeardFlushes,
  encodeManifest,
  encodePeers,
  encodePromise,
  HEARD_KEY,
  MANIFEST_KEY,
  PEERS_KEY,
  PROMISE_KEY,
} from './head-records.js';
import type { Manifest } from './head-records.js';
import { dataFileOf, formatLog, openLogEnvironment, readHead } from './lmdb-log-open.js';
import type { LogEnvironment, LogHead } from './lmdb-log-open.js';
import { LogGarbage } from './log-garbage.js';
import { LogReader } from './log-reader.js';
import { scanLog } from './log-scan.js';
import type { LogScan } from './log-scan.js';
import { blockOf, SLOT_UNKNOWN } from './slot-digest.js';

/** The log in LMDB, as versions before 0.4 store it. */
export class LmdbLog implements StoredLog {
  state: LogState;
  hasGarbage = false;

  readonly #directory: string;
  readonly #environment: LogEnvironment;
  readonly #ledger: DigestLedger;
  readonly #reader: LogReader;
  readonly #garbage: LogGarbage;
  /**
   * Whether new entries may be written with LMDB's MDB_APPEND flag. That flag relies on the highest key in the tree
   * being correct, so this is false if the log was found damaged at startup.
   */
  readonly #mayAppend: boolean;
  /** The digests that the scan has corrected, until the first commit has stored them. */
  #repaired: LogScan['repaired'] | undefined;
  #manifest: Manifest;

  static async create(directory: string, state: LogState): Promise<LmdbLog> {
    await formatLog(directory, state.identity);
    return LmdbLog.open(directory);
  }

  static async open(directory: string): Promise<LmdbLog> {
    const environment = openLogEnvironment(directory);
    try {
      const head = guarded(directory, () => readHead(environment, directory));
      return new LmdbLog(directory, environment, head, await scanLog(environment, head.manifest));
    } catch (error) {
      await environment.close();
      throw error;
    }
  }

  private constructor(directory: string, environment: LogEnvironment, head: LogHead, scan: LogScan) {
    const { manifest } = head;
    this.state = {
      identity: head.identity,
      flushes: manifest.commitSequence,
      incarnation: manifest.incarnation,
      promised: head.promised,
      trimmedThroughSlot: manifest.trimmedThroughSlot,
      lastSlot: manifest.lastSlot,
      chosenThroughSlot: manifest.chosenThroughSlot,
      peers: head.peers,
      heardFlushes: head.heardFlushes,
    };
    this.#directory = directory;
    this.#environment = environment;
    this.#ledger = new DigestLedger(environment.trees.digests, scan);
    this.#reader = new LogReader(directory, environment);
    this.#garbage = new LogGarbage(environment);
    this.#mayAppend = !scan.hasUnknown;
    this.#repaired = scan.repaired;
    this.#manifest = manifest;
  }

  get bytesOnDisk(): number {
    return statSync(dataFileOf(this.#directory)).size;
  }

  stateOf(slot: Slot): SlotState {
    return this.#wasFoundDamaged(slot) ? 'unknown' : this.#reader.stateOf(slot, this.#manifest.commitSequence);
  }

  read(slot: Slot): AcceptedEntry | 'unknown' | undefined {
    return this.#wasFoundDamaged(slot) ? 'unknown' : this.#reader.slot(slot, this.#manifest.commitSequence);
  }

  #wasFoundDamaged(slot: Slot): boolean {
    return this.#repaired?.get(blockOf(slot))?.stateOf(slot) === SLOT_UNKNOWN;
  }

  /** Writes the entries in one transaction, together with their digests and the manifest. */
  async commit(state: LogState, entries: ReadonlyMap<Slot, EncodedEntry>): Promise<void> {
    const before = this.#manifest;
    const digests = this.#ledger.update(entries, before, state);
    const promise = state.promised === this.state.promised ? undefined : encodePromise(state.promised);
    const peers = state.peers === this.state.peers ? undefined : encodePeers(state.peers);
    const heard = state.heardFlushes === this.state.heardFlushes ? undefined : encodeHeardFlushes(state.heardFlushes);
    const manifest: Manifest = {
      commitSequence: state.flushes,
      incarnation: state.incarnation,
      trimmedThroughSlot: state.trimmedThroughSlot,
      lastSlot: state.lastSlot,
      chosenThroughSlot: state.chosenThroughSlot,
      digestSum: digests.sum,
      promiseChecksum: promise?.readUInt32BE(0) ?? before.promiseChecksum,
      peersChecksum: peers?.readUInt32BE(0) ?? before.peersChecksum,
    };
    const garbage = this.#garbage.next(state.trimmedThroughSlot);
    const { trees } = this.#environment;
    await this.#environment.commit((sink) => {
      for (const key of garbage.entries) sink.remove(trees.entries, key);
      for (const key of garbage.digests) sink.remove(trees.digests, key);
      for (const { slot, bytes } of [...entries.values()].sort((a, b) => a.slot - b.slot)) {
        if (slot > before.lastSlot && this.#mayAppend) sink.append(trees.entries, uint64Key(slot), bytes);
        else sink.put(trees.entries, uint64Key(slot), bytes);
      }
      for (const [block, bytes] of digests.records) sink.put(trees.digests, uint64Key(block), bytes);
      if (promise !== undefined) sink.put(trees.head, PROMISE_KEY, promise);
      if (peers !== undefined) sink.put(trees.peers, PEERS_KEY, peers);
      if (heard !== undefined) sink.put(trees.peers, HEARD_KEY, heard);
      sink.put(trees.head, MANIFEST_KEY, encodeManifest(manifest));
    });
    this.state = state;
    this.hasGarbage = garbage.isMore;
    this.#manifest = manifest;
    this.#repaired = undefined;
    this.#ledger.evict();
  }

  close(): Promise<void> {
    return this.#environment.close();
  }
}
