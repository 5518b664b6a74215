import { assert } from '@synod/base';
import type { Slot } from '@synod/consensus';
import { getBytes, guarded, uint64Key } from '@synod/storage/internals';
import type { EncodedEntry, LogState, SlotState } from '@synod/storage/internals';
import { openLogEnvironment, readHead } from './lmdb-log-open.js';
import type { LogEnvironment, LogHead } from './lmdb-log-open.js';
import { scanLog } from './log-scan.js';
import { blockOf, SLOT_HELD, SLOT_HOLE } from './slot-digest.js';
import type { SlotDigest } from './slot-digest.js';

/** Reads a log in LMDB. Versions before 0.4 stored every log that way, and later ones did below feature level 14. */
export class LmdbLog {
  private constructor(
    readonly state: LogState,
    private readonly directory: string,
    private readonly environment: LogEnvironment,
    private readonly digests: ReadonlyMap<number, SlotDigest>,
  ) {}

  /** Opens the log, and checks every entry. Rejects with `promiseDamaged`, `storeDamaged` or `unsupportedFormat`. */
  static async open(directory: string): Promise<LmdbLog> {
    const environment = openLogEnvironment(directory);
    try {
      const head = guarded(directory, () => readHead(environment, directory));
      return new LmdbLog(logStateOf(head), directory, environment, scanLog(environment, head.manifest));
    } catch (error) {
      await environment.close();
      throw error;
    }
  }

  /** Says what is known about an untrimmed slot. This also works after `close`. */
  stateOf(slot: Slot): SlotState {
    const state = this.digests.get(blockOf(slot))?.stateOf(slot);
    if (state === SLOT_HELD) return 'held';
    return state === SLOT_HOLE ? 'hole' : 'unknown';
  }

  /** Returns the record of a held slot. Segments store the same bytes. */
  recordOf(slot: Slot): EncodedEntry {
    const bytes = guarded(this.directory, () => getBytes(this.environment.trees.entries, uint64Key(slot)));
    const digest = this.digests.get(blockOf(slot));
    assert(bytes !== undefined && digest !== undefined, 'a slot that the scan found intact can be read');
    return { slot, bytes, checksum: digest.checksumOf(slot) };
  }

  close(): Promise<void> {
    return this.environment.close();
  }
}

function logStateOf({ identity, promised, manifest, peers, heardFlushes }: LogHead): LogState {
  return {
    identity,
    flushes: manifest.commitSequence,
    incarnation: manifest.incarnation,
    promised,
    trimmedThroughSlot: manifest.trimmedThroughSlot,
    lastSlot: manifest.lastSlot,
    chosenThroughSlot: manifest.chosenThroughSlot,
    peers,
    heardFlushes,
  };
}
