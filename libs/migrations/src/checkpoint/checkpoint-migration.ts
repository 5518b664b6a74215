import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { TypedError } from '@synod/base';
import type { Logger } from '@synod/base';
import type { Slot } from '@synod/consensus';
import { decodeStateRecord, encodeStateRecord } from '@synod/contracts';
import { beginJobsRestore, StateCheck } from '@synod/jobs';
import type { JobsStateMachine } from '@synod/jobs';
import { openCheckpointStore, renameDurably } from '@synod/storage';
import type { CheckpointRecord, CheckpointStore } from '@synod/storage';
import { listSetAside, readCheckpointFile } from '@synod/storage/internals';
import type { CheckpointFile } from '@synod/storage/internals';
import { copyDiffers } from '../migration-error.js';
import type { Draft, Migration } from '../migration.js';
import { RecordConverter } from './record-converter.js';

/** A checkpoint record of version 0.1 is this byte, followed by JSON. */
const OLD_FORMAT_VERSION = 1;

/**
 * Finds the files that may hold a checkpoint of version 0.1. They include the files that are set aside, because a start
 * falls back on those.
 */
export function checkpointMigrations(directory: string, logger: Logger | undefined): readonly Migration[] {
  const folder = join(directory, 'image');
  if (!existsSync(folder)) return [];
  const files = [checkpointFileOf(directory), ...listSetAside(folder)].filter((file) => existsSync(file));
  return files.map((file) => {
    const draft = `${file}.new`;
    return {
      file,
      drafts: [draft],
      isDue: async () => (await withCheckpoint(file, isOld, logger)) ?? false,
      write: () => withCheckpoint(file, (old) => convert(old, draft, directory), logger),
    };
  });
}

/** The slot of the checkpoint in a data directory, or 0 if it has none that can be opened. */
export async function readCheckpointSlot(directory: string): Promise<Slot> {
  const file = checkpointFileOf(directory);
  if (!existsSync(file)) return 0;
  for await (const { state } of readCheckpointFile(file)) return state.slot;
  return 0;
}

function checkpointFileOf(directory: string): string {
  return join(directory, 'image', 'data.mdb');
}

/**
 * Calls `use` with the checkpoint in a file. Returns undefined if there is none, or if it is damaged. The start then
 * deals with that file as with any damaged checkpoint.
 */
async function withCheckpoint<Result>(
  file: string,
  use: (checkpoint: CheckpointFile) => Promise<Result>,
  logger: Logger | undefined,
): Promise<Result | undefined> {
  try {
    for await (const checkpoint of readCheckpointFile(file)) return await use(checkpoint);
  } catch (error) {
    if (!isDamage(error)) throw error;
    logger?.error({ error, file }, 'a checkpoint of an earlier version is damaged, and is not converted');
  }
  return undefined;
}

function isDamage(error: unknown): boolean {
  return error instanceof SyntaxError || (error instanceof TypedError && error.code === 'imageDamaged');
}

/** Only the first chunk of records is examined, because a checkpoint never mixes formats. */
async function isOld(checkpoint: CheckpointFile): Promise<boolean> {
  for await (const chunk of checkpoint.records()) return chunk.some(({ bytes }) => bytes[0] === OLD_FORMAT_VERSION);
  return false;
}

/** Writes the state to a checkpoint store of its own in `draft`, whose file then replaces the old one. */
async function convert(old: CheckpointFile, draft: string, directory: string): Promise<Draft> {
  const machine = await loadOldState(old);
  // A failed commit only has to reject, because nothing relies on the draft yet.
  const store = await openCheckpointStore({ directory: draft, owner: old.owner, onFatal: () => undefined });
  try {
    await writeState(store, machine);
    await verifyState(store, machine).catch((cause: unknown) => {
      throw copyDiffers(old.path, 'its state is not the one that was written', cause);
    });
  } finally {
    await store.close();
  }
  return {
    async publish() {
      // A snapshot has the records of the checkpoint that it was made from, so no peer could read this one.
      await rm(join(directory, 'snapshots', 'outgoing.snapshot'), { force: true });
      await renameDurably(checkpointFileOf(draft), old.path);
      await rm(draft, { recursive: true });
    },
  };
}

/** Version 0.1 hashed its state with another algorithm, so only the storage's checksums detect damage here. */
async function loadOldState(old: CheckpointFile): Promise<JobsStateMachine> {
  const converter = new RecordConverter();
  const restore = beginJobsRestore({}, old.state.slot);
  for await (const chunk of old.records()) {
    for (const { key, bytes } of chunk) {
      restore.add(converter.add({ key, value: JSON.parse(Buffer.from(bytes).toString('utf8', 1)) }));
    }
  }
  restore.add(converter.finish());
  return restore.finish(undefined);
}

/** Each record is encoded when it is written, because a large state would not fit into memory twice. */
function writeState(store: CheckpointStore, machine: JobsStateMachine): Promise<void> {
  async function* encoded(): AsyncGenerator<readonly CheckpointRecord[]> {
    for (const record of machine.records()) yield [encodeStateRecord(record)];
  }
  let records = 0;
  for (const _ of machine.records()) records += 1;
  return store.replace({ slot: machine.appliedSlot, stateHash: machine.stateHash(), records }, encoded());
}

async function verifyState(store: CheckpointStore, machine: JobsStateMachine): Promise<void> {
  const check = new StateCheck(machine.appliedSlot);
  for await (const chunk of store.records()) {
    for (const record of chunk) check.add(decodeStateRecord(record));
  }
  check.finish(machine.stateHash());
}
