import { createHash } from 'node:crypto';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { DiscardReason } from './checkpoint-store.js';
import { renameDurably } from './durable-file.js';

const DATA_FILE = 'data.mdb';
const SET_ASIDE_NAME = /^data\.mdb\.(damaged|differing|foreign-[0-9a-f]+)(-2)?$/;

/**
 * The checkpoint files that were refused. They stay beside the checkpoint, with the reason as a suffix of their name.
 *
 * Two files are kept for each reason. The first is never displaced, and the second only by a larger one. So the disk
 * use is bounded, and the nearly empty files that repeated restarts may leave can't push out a real checkpoint.
 */
export class SetAsideFiles {
  constructor(
    private readonly directory: string,
    private readonly owner: string,
  ) {}

  /** The paths of all files that are set aside, whoever owns them. */
  all(): readonly string[] {
    return listSetAside(this.directory);
  }

  /** The paths of the files that may hold a correct state of this owner. */
  candidates(): readonly string[] {
    return this.existing(['damaged', foreignSuffix(this.owner)]);
  }

  /** Moves the checkpoint's file aside. Its LMDB environment must be closed. */
  add(reason: DiscardReason): Promise<void> {
    return this.move(join(this.directory, DATA_FILE), reason);
  }

  /**
   * Moves aside the files that `formerOwner` left, under a name that only that owner ever deletes. The file of a
   * checkpoint that this owner had discarded is empty, and is not kept.
   */
  async addForeign(formerOwner: string, hasCheckpoint: boolean): Promise<void> {
    const suffix = foreignSuffix(formerOwner);
    for (const path of this.existing(['damaged'])) await this.move(path, suffix);
    const current = join(this.directory, DATA_FILE);
    await (hasCheckpoint ? this.move(current, suffix) : rm(current));
  }

  /** Deletes this owner's files. Never rejects: a file that can't be deleted only takes space. */
  async deleteOwn(): Promise<void> {
    const paths = [...this.candidates(), ...this.existing(['differing'])];
    await Promise.allSettled(paths.map((path) => rm(path)));
  }

  private async move(file: string, suffix: string): Promise<void> {
    const [first, second] = this.pathsOf(suffix);
    if (!existsSync(first)) await renameDurably(file, first);
    else if (!existsSync(second) || statSync(file).size > statSync(second).size) await renameDurably(file, second);
    else await rm(file);
  }

  private existing(suffixes: readonly string[]): readonly string[] {
    return suffixes.flatMap((suffix) => this.pathsOf(suffix)).filter((path) => existsSync(path));
  }

  private pathsOf(suffix: string): readonly [string, string] {
    const path = join(this.directory, `${DATA_FILE}.${suffix}`);
    return [path, `${path}-2`];
  }
}

/** The paths of all checkpoint files that are set aside in `directory`. */
export function listSetAside(directory: string): readonly string[] {
  const names = readdirSync(directory).filter((name) => SET_ASIDE_NAME.test(name));
  return names.sort().map((name) => join(directory, name));
}

function foreignSuffix(owner: string): string {
  return `foreign-${createHash('sha256').update(owner).digest('hex').slice(0, 12)}`;
}
