import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import type { TaskStore } from '@synod/task-store';
import { LOG_END_BYTES, services } from '@synod/wire';
import type { WireGetJobLogsResponse } from '@synod/wire';
import type { Component } from '../../kernel/components/component.js';

export interface LogArchiveLimits {
  /** The size limit for all logs together. The oldest jobs' logs are deleted first. */
  readonly maxBytes: number;
  readonly keptForMs: number;
}

export interface LogArchiveModules {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly limits: LogArchiveLimits;
}

/** A position in a job's output: one byte offset for stdout and one for stderr. */
export interface LogPositions {
  readonly stdout: number;
  readonly stderr: number;
}

interface Manifest {
  /** True if the log was archived through to its end. */
  readonly complete: boolean;
  /** For each blob in which the log is stored, the stdout and stderr byte offsets at the end of that blob. */
  readonly ends: readonly LogPositions[];
  /**
   * For stdout and for stderr, the offset just past the last byte that was stored. Output that was lost after that byte
   * doesn't advance the offset. Logs archived by the first release lack this field.
   */
  readonly lastBytes?: LogPositions;
}

/** The size of each blob (piece) in which a job's output is archived. A writer buffers at most one piece in memory. */
export const PIECE_BYTES = 2 ** 20;
/**
 * Limits the size of one attempt's archived output, so that at least this many logs fit into the archive. The limit is
 * the archive's `maxBytes` divided by this number.
 */
const MIN_LOGS_THAT_FIT = 4;
const PRUNE_INTERVAL_MS = 60_000;

/**
 * Archives the output (logs) of jobs, so that it stays available after their workers are gone. An attempt's log is
 * stored as a series of blobs ("pieces"), plus a manifest that lists the pieces. Each job also has a record in the
 * store, through which the oldest logs are found and deleted.
 */
export class LogArchive {
  private cancelPrune: CancelTimer | undefined;

  constructor(
    private readonly store: TaskStore,
    private readonly modules: LogArchiveModules,
  ) {}

  /** Starts pruning periodically. A failure to prune degrades `component`. */
  start(component: Component): void {
    this.cancelPrune ??= this.modules.timers.every(PRUNE_INTERVAL_MS, () => {
      this.prune().catch((error: unknown) => component.fail(error, 'could not prune old logs'));
    });
  }

  async stop(): Promise<void> {
    this.cancelPrune?.();
    this.cancelPrune = undefined;
    await this.store.close();
  }

  /** Deletes logs beyond the age and size limits. */
  async prune(): Promise<void> {
    const { maxBytes, keptForMs } = this.modules.limits;
    const finishedBeforeMs = Math.max(0, this.modules.clock.wallMs() - keptForMs);
    await this.store.prune({ finishedBeforeMs, maxBlobBytes: maxBytes });
  }

  /** Starts a new copy of an attempt's log, which replaces any earlier copy. */
  writer(jobId: string, attempt: number): LogWriter {
    const { clock, limits } = this.modules;
    return new LogWriter(this.store, jobId, attempt, () => clock.wallMs(), limits.maxBytes / MIN_LOGS_THAT_FIT);
  }

  /**
   * Yields the archived chunks from the given offsets. Returns true if they reach the end of the log, and false if the
   * copy is partial or missing.
   */
  async *read(
    jobId: string,
    attempt: number,
    from: LogPositions,
    endsOnly = false,
  ): AsyncGenerator<WireGetJobLogsResponse, boolean> {
    const manifest = await this.manifest(jobId, attempt);
    if (manifest === undefined) return false;
    const size = endsOnly ? (manifest.lastBytes ?? manifest.ends.at(-1)) : undefined;
    const startOf = (stream: keyof LogPositions): number =>
      Math.max(from[stream], (size?.[stream] ?? 0) - LOG_END_BYTES);
    const reached = { stdout: startOf('stdout'), stderr: startOf('stderr') };
    for (const [index, end] of manifest.ends.entries()) {
      if (end.stdout <= reached.stdout && end.stderr <= reached.stderr) continue;
      const piece = await this.store.getBlob(pieceName(jobId, attempt, index));
      if (piece === undefined) return false;
      for (const chunk of chunksIn(Buffer.from(piece))) {
        const stream = streamOf(chunk);
        const position = Number(chunk.position);
        const seen = Math.max(0, reached[stream] - position);
        // Skip chunks that the caller already has: those that end at or before the offset reached. An empty chunk at a
        // higher offset is passed on, because it tells the caller that some output was lost.
        if (position + chunk.data.length <= reached[stream]) continue;
        reached[stream] = position + chunk.data.length;
        const rest = { ...chunk, position: String(position + seen), data: chunk.data.subarray(seen) };
        yield seen === 0 ? chunk : { ...rest, truncated: false };
      }
    }
    return manifest.complete;
  }

  private async manifest(jobId: string, attempt: number): Promise<Manifest | undefined> {
    const bytes = await this.store.getBlob(manifestName(jobId, attempt));
    return bytes === undefined ? undefined : (JSON.parse(Buffer.from(bytes).toString()) as Manifest);
  }
}

/** Copies the log of one attempt into the store. Await each call before making the next. */
export class LogWriter {
  private readonly ends: LogPositions[] = [];
  private readonly reached = { stdout: 0, stderr: 0 };
  private readonly lastBytes = { stdout: 0, stderr: 0 };
  private chunks: Buffer[] = [];
  private bytes = 0;
  private written = 0;
  private dirty = false;
  /** Serializes writes, because a timer may call `flush` while another write is running. */
  private lastWrite: Promise<void> = Promise.resolve();

  constructor(
    private readonly store: TaskStore,
    private readonly jobId: string,
    private readonly attempt: number,
    private readonly wallMs: () => number,
    private readonly maxBytes: number,
  ) {}

  /** Appends a chunk. Returns false, without storing the chunk, if the log would exceed its size limit. */
  async add(chunk: WireGetJobLogsResponse): Promise<boolean> {
    if (this.written + this.bytes + chunk.data.length > this.maxBytes) return false;
    const body = services.JobService.service.GetJobLogs.responseSerialize(chunk);
    const length = Buffer.allocUnsafe(4);
    length.writeUInt32LE(body.length);
    this.chunks.push(length, body);
    this.bytes += body.length;
    const stream = streamOf(chunk);
    this.reached[stream] = Number(chunk.position) + chunk.data.length;
    if (chunk.data.length > 0) this.lastBytes[stream] = this.reached[stream];
    this.dirty = true;
    if (this.bytes >= PIECE_BYTES) {
      await this.flush();
      this.written += this.bytes;
      this.ends.push({ ...this.reached });
      this.chunks = [];
      this.bytes = 0;
    }
    return true;
  }

  /** Writes all chunks added so far to the store. The log's last blob is overwritten if chunks were added to it. */
  flush(complete = false): Promise<void> {
    this.lastWrite = this.lastWrite.then(() => (this.dirty || complete ? this.write(complete) : undefined));
    return this.lastWrite;
  }

  private async write(complete: boolean): Promise<void> {
    this.dirty = false;
    const { jobId, attempt, ends } = this;
    const open = this.bytes === 0 ? [] : [{ ...this.reached }];
    const lastBytes = { ...this.lastBytes };
    // The order of these three writes matters if one of them fails. The job's record goes first, because the cleanup of
    // old logs finds a job's data only through that record. The manifest (the list of the log's blobs) goes last, so
    // that it never lists a blob that doesn't exist.
    await this.store.putRecords([{ jobId, finishedAtMs: this.wallMs(), bytes: new Uint8Array(0) }]);
    if (open.length > 0) await this.store.putBlob(pieceName(jobId, attempt, ends.length), Buffer.concat(this.chunks));
    const manifest: Manifest = { complete, ends: [...ends, ...open], lastBytes };
    await this.store.putBlob(manifestName(jobId, attempt), Buffer.from(JSON.stringify(manifest)));
  }
}

function manifestName(jobId: string, attempt: number): string {
  return `${jobId}/log.${String(attempt)}`;
}

function pieceName(jobId: string, attempt: number, index: number): string {
  return `${manifestName(jobId, attempt)}.${String(index)}`;
}

function streamOf({ stream }: Pick<WireGetJobLogsResponse, 'stream'>): 'stdout' | 'stderr' {
  return stream === 'LOG_STREAM_STDERR' ? 'stderr' : 'stdout';
}

function* chunksIn(piece: Buffer): Generator<WireGetJobLogsResponse> {
  for (let at = 0; at + 4 <= piece.length;) {
    const length = piece.readUInt32LE(at);
    yield services.JobService.service.GetJobLogs.responseDeserialize(piece.subarray(at + 4, at + 4 + length));
    at += 4 + length;
  }
}
