import { encodeJobRecords, encodeStateRecord } from '@synod/contracts';
import type { CheckpointRecord } from '@synod/storage';
import { aFinishedJob, TestState } from '../../testing/basics.spec-support.js';
import { BackupEncoder } from './backup-file.js';
import type { BackupHeader } from './backup-file.js';

/** What a backup is made of. */
export interface BackupParts {
  readonly header: BackupHeader;
  readonly stateChunks: readonly Buffer[];
  readonly historyBlocks: readonly Uint8Array[];
}

/**
 * The parts of a backup of `state`, with three more waiting jobs and two finished ones. `change` may damage the records of
 * the state.
 */
export function backupParts(
  change: (records: readonly CheckpointRecord[]) => readonly CheckpointRecord[] = (records) => records,
  state = new TestState(),
): BackupParts {
  state.submit(3, { queue: 'reports' });
  const { machine } = state;
  const records = Array.from(machine.records(), encodeStateRecord);
  return {
    header: {
      formatVersion: 1,
      clusterId: 'k1',
      groupId: 0,
      slot: machine.appliedSlot,
      stateHash: machine.stateHash(),
      records: records.length,
      madeAtMs: 5,
      version: '0.2.0',
    },
    stateChunks: change(records).map(snapshotChunkOf),
    historyBlocks: [encodeJobRecords([aFinishedJob(1), aFinishedJob(2)])],
  };
}

/** Replaces a text in every record, which leaves the records valid JSON. */
export function replacing(text: string, replacement: string) {
  return (records: readonly CheckpointRecord[]): readonly CheckpointRecord[] =>
    records.map(({ key, bytes }) => ({
      key,
      bytes: Buffer.from(Buffer.from(bytes).toString().replace(text, replacement)),
    }));
}

/** Yields an unencrypted backup file whose frames and digest are intact, whatever the parts hold. */
export async function* backupFile({ header, stateChunks, historyBlocks }: BackupParts): AsyncGenerator<Buffer> {
  const encoder = await BackupEncoder.create('');
  yield encoder.start;
  yield await encoder.chunk({ kind: 'header', header });
  for (const data of stateChunks) yield await encoder.chunk({ kind: 'state', data });
  for (const [part, data] of historyBlocks.entries())
    yield await encoder.chunk({ kind: 'history', slot: 1, part, data });
  yield await encoder.end();
}

function snapshotChunkOf({ key, bytes }: CheckpointRecord): Buffer {
  const head = Buffer.alloc(2 + key.length + 4);
  head.writeUInt16BE(key.length);
  head.write(key, 2);
  head.writeUInt32BE(bytes.length, 2 + key.length);
  return Buffer.concat([head, bytes]);
}
