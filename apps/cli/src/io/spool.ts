import { randomUUID } from 'node:crypto';
import { open, unlink, type FileHandle } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CliError } from '../errors/failure.js';

const READ_BYTES = 256 * 1024;

interface Extent {
  readonly start: number;
  end: number;
}

/**
 * Keeps several named byte streams in one temporary file. The file has no name while it is used, so it disappears with
 * the process, even after a SIGKILL. All methods throw CliError `spoolFailed`.
 */
export class Spool {
  private readonly extents = new Map<string, Extent[]>();
  private sizeBytes = 0;

  private constructor(private readonly file: FileHandle) {}

  static async open(): Promise<Spool> {
    const path = join(tmpdir(), `synod-output-${randomUUID()}`);
    const file = await open(path, 'ax+', 0o600).catch(fail);
    await unlink(path).catch(fail);
    return new Spool(file);
  }

  async append(name: string, data: Uint8Array): Promise<void> {
    await this.file.appendFile(data).catch(fail);
    const start = this.sizeBytes;
    this.sizeBytes += data.length;
    const extents = this.extents.get(name) ?? [];
    const last = extents.at(-1);
    if (last?.end === start) last.end = this.sizeBytes;
    else extents.push({ start, end: this.sizeBytes });
    this.extents.set(name, extents);
  }

  /** Yields a stream's bytes, and forgets them. */
  async *take(name: string): AsyncGenerator<Uint8Array> {
    for (const { start, end } of this.extents.get(name) ?? []) {
      for (let position = start; position < end;) {
        const buffer = Buffer.allocUnsafe(Math.min(READ_BYTES, end - position));
        const { bytesRead } = await this.file.read({ buffer, position }).catch(fail);
        position += bytesRead;
        yield buffer.subarray(0, bytesRead);
      }
    }
    if (!this.extents.delete(name) || this.extents.size > 0) return;
    await this.file.truncate().catch(fail);
    this.sizeBytes = 0;
  }

  close(): Promise<void> {
    return this.file.close();
  }
}

function fail(error: NodeJS.ErrnoException): never {
  throw new CliError(
    'spoolFailed',
    `the job's output can't be kept in ${tmpdir()} until its last attempt is known (${error.code}); set TMPDIR to a writable folder with room for it`,
  );
}
