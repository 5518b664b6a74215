import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { decodeCheckpointManifest } from './checkpoint-manifest.js';
import type { CheckpointManifest, CheckpointSide } from './checkpoint-manifest.js';
import type { CheckpointAbsence } from './checkpoint-store.js';
import { getBytes, openEnvironment } from './lmdb-environment.js';
import type { Environment, Tree } from './lmdb-environment.js';
import { isWellFormed } from './lmdb-structure-check.js';
import type { SetAsideFiles } from './set-aside-files.js';

/**
 * The names of the checkpoint's LMDB trees. `head` holds the manifest, a record that describes the checkpoint. The
 * manifest says whether the checkpoint's records are in `records0` or in `records1`.
 */
export type CheckpointTreeName = 'head' | 'records0' | 'records1';
export type CheckpointEnvironment = Environment<CheckpointTreeName>;

export const CHECKPOINT_TREES: readonly CheckpointTreeName[] = ['head', 'records0', 'records1'];

export const CHECKPOINT_MANIFEST_KEY = Buffer.from('manifest');

export interface OpenedCheckpoint {
  readonly environment: CheckpointEnvironment;
  /** The record that describes the stored checkpoint. Undefined if there is no complete checkpoint. */
  readonly manifest: CheckpointManifest | undefined;
  readonly absence: CheckpointAbsence | undefined;
}

/**
 * Opens the checkpoint's LMDB environment in `path`, which the caller has locked.
 *
 * A damaged or incomplete checkpoint doesn't prevent the start. It is treated as absent, because it can be rebuilt from
 * peers or from a complete log. Its file is set aside, in case rebuilding turns out to be impossible. So is the file
 * of another owner.
 *
 * If a bit flips in one of LMDB's meta pages, LMDB may silently open the previous transaction's data.
 * That is harmless here: the result is an older checkpoint, and the later changes are replayed from
 * the log. If the log no longer has them, the checkpoint counts as lost.
 */
export async function openCheckpointEnvironment(
  path: string,
  options: { readonly owner: string; readonly mapSizeBytes: number },
  setAside: SetAsideFiles,
): Promise<OpenedCheckpoint> {
  const { owner, mapSizeBytes } = options;
  mkdirSync(path, { recursive: true });
  const file = join(path, 'data.mdb');
  const isReadable = !existsSync(file) || isWellFormed(file, 'writing');
  const found = isReadable ? await openUnlessDamaged(path, mapSizeBytes) : undefined;
  if (found === undefined) {
    await setAside.add('damaged');
    return { environment: openEmptyEnvironment(path, mapSizeBytes), manifest: undefined, absence: 'damaged' };
  }
  const { environment, manifest } = found;
  if (manifest === undefined) return { environment, manifest, absence: 'new' };
  if (manifest.owner !== owner) {
    await environment.close();
    await setAside.addForeign(manifest.owner, manifest.phase === 'whole');
    return { environment: openEmptyEnvironment(path, mapSizeBytes), manifest: undefined, absence: 'foreign' };
  }
  if (manifest.phase === 'discarded') return { environment, manifest: undefined, absence: 'discarded' };
  return { environment, manifest, absence: undefined };
}

/** Creates the checkpoint's LMDB environment again, after its data file was set aside. */
export function openEmptyEnvironment(path: string, mapSizeBytes: number): CheckpointEnvironment {
  rmSync(join(path, 'lock.mdb'), { force: true });
  return openEnvironment({ path, treeNames: CHECKPOINT_TREES, mapSizeBytes });
}

/**
 * Opens the environment and reads its manifest, which a new environment lacks. Returns undefined if LMDB refuses the
 * file, or if the manifest is damaged or lost.
 */
export async function openUnlessDamaged(
  path: string,
  mapSizeBytes: number,
): Promise<Omit<OpenedCheckpoint, 'absence'> | undefined> {
  let environment: CheckpointEnvironment | undefined;
  try {
    environment = openEnvironment({ path, treeNames: CHECKPOINT_TREES, mapSizeBytes });
    const { head, records0 } = environment.trees;
    const bytes = getBytes(head, CHECKPOINT_MANIFEST_KEY);
    const manifest = decodeCheckpointManifest(bytes);
    if (manifest !== undefined || (bytes === undefined && isEmpty(records0))) return { environment, manifest };
  } catch (error) {
    if (!isDamage(error)) {
      await environment?.close();
      throw error;
    }
  }
  await environment?.close();
  return undefined;
}

/**
 * Returns the LMDB tree `records0` or `records1`, as selected by `side`. One of the two holds the current checkpoint. A
 * checkpoint that will replace it is built in the other.
 */
export function treeOf(environment: CheckpointEnvironment, side: CheckpointSide): Tree {
  return environment.trees[`records${side}`];
}

function isEmpty(tree: Tree): boolean {
  return [...tree.getKeys({ limit: 1 })].length === 0;
}

/**
 * True if this error from LMDB means that the checkpoint is damaged. That applies to all of LMDB's own errors, whose
 * codes are below -30,000. It doesn't apply to operating system errors, such as EIO and ENOSPC.
 */
export function isDamage(error: unknown): boolean {
  const { code } = error as { code?: unknown };
  return typeof code === 'number' ? code < -30_000 : !(error instanceof Error && 'syscall' in error);
}
