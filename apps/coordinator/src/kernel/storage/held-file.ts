import { existsSync } from 'node:fs';
import { mkdir, open, rename, rm, writeFile } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { findFileLoss, flushDirectory, renameDurably } from '@synod/storage';
import type { FileLoss } from '@synod/storage';

const COPY_CHUNK_BYTES = 2 ** 20;

/** A file or folder that is kept open, so that its removal can be noticed and a file's content outlives the removal. */
export class HeldFile {
  private constructor(
    readonly path: string,
    private readonly handle: FileHandle,
  ) {}

  static async open(path: string): Promise<HeldFile> {
    return new HeldFile(path, await open(path, 'r'));
  }

  findLoss(): Promise<FileLoss | undefined> {
    return findFileLoss(this.path, this.handle);
  }

  /**
   * Copies the content to the file's path, atomically and durably. Nothing may write to the file meanwhile. A file that
   * has taken its place is kept with the suffix `.replaced`.
   */
  async putBack(): Promise<void> {
    const { path } = this;
    const draft = `${path}.new`;
    await mkdir(dirname(path), { recursive: true });
    try {
      await writeFile(draft, this.chunks(), { flush: true });
      if (existsSync(path)) await rename(path, `${path}.replaced`);
      await renameDurably(draft, path);
      await flushDirectory(dirname(dirname(path)));
    } finally {
      await rm(draft, { force: true });
    }
  }

  close(): Promise<void> {
    return this.handle.close();
  }

  private async *chunks(): AsyncGenerator<Buffer> {
    for (let position = 0; ;) {
      const { buffer, bytesRead } = await this.handle.read({ buffer: Buffer.allocUnsafe(COPY_CHUNK_BYTES), position });
      if (bytesRead === 0) return;
      yield buffer.subarray(0, bytesRead);
      position += bytesRead;
    }
  }
}
