import { readFile, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { flushDirectory, renameDurably } from '@synod/storage';
import type { MissingBlocks } from '@synod/storage';
import { droppedBlocks } from './history-losses.js';

/**
 * A small file that names the finished jobs which the history's own store could not take. Once it is on disk, a
 * checkpoint may leave those jobs behind, because the next start knows that they have to be fetched.
 */
export class UnwrittenFile {
  constructor(private readonly path: string) {}

  /** Returns undefined if there is no such file. A damaged file stands for the whole history up to `lastSlot`. */
  async read(lastSlot: number): Promise<MissingBlocks | undefined> {
    try {
      const blocks = JSON.parse(await readFile(this.path, 'utf8')) as MissingBlocks;
      if (Number.isSafeInteger(blocks.from.slot) && Number.isSafeInteger(blocks.throughSlot)) return blocks;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    }
    return droppedBlocks({ fromSlot: 0, throughSlot: lastSlot }, 1);
  }

  async write(blocks: MissingBlocks): Promise<void> {
    const temporary = `${this.path}.new`;
    await writeFile(temporary, JSON.stringify(blocks), { flush: true });
    await renameDurably(temporary, this.path);
  }

  async remove(): Promise<void> {
    await rm(this.path, { force: true });
    await flushDirectory(dirname(this.path));
  }
}
