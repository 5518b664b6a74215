import { setTimeout as pause } from 'node:timers/promises';
import type { Clock } from '@synod/base';
import type { Slot } from '@synod/consensus';
import { apiError } from '@synod/rpc';
import type { WireFetchHistoryResponseInput } from '@synod/wire';
import type { SnapshotSource } from '../../kernel/snapshots/snapshot-source.js';
import type { HistoryQuery } from '../../kernel/history/history-server.js';
import type { Keyring } from '../secrets/index.js';
import { BACKUP_FORMAT_VERSION, BackupEncoder } from './backup-file.js';
import type { BackupChunk } from './backup-file.js';
import { BackupKeys } from './backup-keys.js';
import { plainChunk } from './plain-chunks.js';
import { readBack } from './verify/read-back.js';

export interface BackupModules {
  readonly clusterId: string;
  readonly formerClusterIds: readonly string[] | undefined;
  readonly groupId: number;
  readonly version: string;
  readonly clock: Clock;
  /** Waits until this coordinator has applied every write acknowledged so far, and returns the applied slot. */
  readonly readPoint: () => Promise<Slot>;
  /** Resolves when the checkpoint on disk has reached at least this slot. */
  readonly waitForCheckpoint: (slot: Slot) => Promise<void>;
  readonly snapshots: Pick<SnapshotSource, 'latest'>;
  readonly history: (query: HistoryQuery) => AsyncIterable<WireFetchHistoryResponseInput>;
  /** Returns how many finished jobs the history has lost, or undefined if it has lost none. */
  readonly lostJobRecords?: () => number | undefined;
  readonly keyring?: Keyring;
}

/** The pause between two chunks of a backup. It leaves CPU time for requests, since this process may be the leader. */
const PAUSE_MS = 5;
/** The most bytes that are yielded at once. A chunk with one large record may be far larger than a gRPC message. */
const MAX_PIECE_BYTES = 2 ** 20;

/**
 * Streams a backup of the running cluster, including every write acknowledged before the call. The backup is consistent
 * as of one log position: it holds the state at that position, and the finished jobs that had been moved to the history
 * by then. The stream ends without an error only if the backup has been read back.
 */
export function makeBackup(modules: BackupModules, passphrase: string): AsyncGenerator<Buffer> {
  return readBack(inPieces(encodeBackup(modules, passphrase)), passphrase);
}

async function* inPieces(frames: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  for await (const frame of frames) {
    for (let at = 0; at < frame.length; at += MAX_PIECE_BYTES) yield frame.subarray(at, at + MAX_PIECE_BYTES);
  }
}

async function* encodeBackup(modules: BackupModules, passphrase: string): AsyncGenerator<Buffer> {
  const { clusterId, formerClusterIds, groupId, version, clock } = modules;
  const slot = await modules.readPoint();
  await modules.waitForCheckpoint(slot);
  const snapshot = await modules.snapshots.latest({ aboveSlot: slot - 1 });
  if (snapshot === undefined)
    throw apiError('NO_CHECKPOINT', 'This coordinator has no checkpoint of its state yet: try again in a moment.');
  try {
    const encoder = await BackupEncoder.create(passphrase);
    const encode = (chunk: BackupChunk) => encoder.chunk(passphrase === '' ? plainChunk(chunk) : chunk);
    yield encoder.start;
    const { info } = snapshot;
    const { stateHash, records, chunks } = info;
    const header = {
      formatVersion: BACKUP_FORMAT_VERSION,
      clusterId,
      formerClusterIds,
      groupId,
      madeAtMs: clock.wallMs(),
      version,
      slot: info.slot,
      stateHash,
      records,
      lostJobRecords: modules.lostJobRecords?.(),
    };
    yield await encode({ kind: 'header', header });
    const keys = new BackupKeys(modules.keyring);
    for (let index = 0; index < chunks; index += 1) {
      const { data } = await snapshot.chunk(index);
      if (passphrase !== '') keys.addFor(data);
      yield await encode({ kind: 'state', data });
      await pause(PAUSE_MS);
    }
    const query = { jobId: '', fromSlot: '0', fromPart: 0, throughSlot: String(info.slot) };
    let removals: Uint8Array | undefined;
    for await (const response of modules.history(query)) {
      const { blocks = [] } = response;
      if (response.removals instanceof Uint8Array) removals = response.removals;
      // A block often holds a single job. Each yielded piece costs a write to the checking process and a message to the
      // client, so the blocks of one response go out together.
      const frames: Buffer[] = [];
      for (const { slot: at, part = 0, records: data } of blocks ?? []) {
        if (data instanceof Uint8Array) frames.push(await encode({ kind: 'history', slot: Number(at), part, data }));
      }
      yield Buffer.concat(frames);
    }
    yield await encoder.end(removals, keys.text);
  } finally {
    await snapshot.close();
  }
}
