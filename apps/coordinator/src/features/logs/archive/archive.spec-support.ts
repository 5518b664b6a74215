import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { JobRecord } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { aComponent, aFinishedJob, aSpec, quiet } from '../../../testing/basics.spec-support.js';
import type { ArchiveSettings } from './archive-options.js';
import type { Chunk, Chunks } from './chunks.js';
import { FileLogStore } from './file-log-store.js';
import { LogArchive } from './log-archive.js';
import { START } from './manifest.js';
import type { ArchiveStores } from './open-log-archive.js';

export const MIB = 2 ** 20;
export const DAY_MS = 86_400_000;
export const NEVER = new AbortController().signal;

export function chunk(position: number, data: Buffer | string, stream: 'STDOUT' | 'STDERR' = 'STDOUT'): Chunk {
  const times = [{ position: String(position), timeMs: '1700000000000' }];
  const place = { attempt: 1, stream: `LOG_STREAM_${stream}`, position: String(position) } as const;
  return { data: Buffer.from(data), truncated: false, times, ...place };
}

export async function* chunks(list: readonly Chunk[], complete = true): Chunks {
  yield* list;
  return complete;
}

/** Splits `bytes` of output into chunks, each filled with its own number. */
export function outputOf(bytes: number): Chunk[] {
  const size = 65_536;
  return Array.from({ length: Math.ceil(bytes / size) }, (_, index) =>
    chunk(index * size, Buffer.alloc(Math.min(size, bytes - index * size), index)),
  );
}

/** A log archive in a temporary directory, on a disk whose free space the test decides. */
export class ArchiveBench {
  readonly directory = mkdtempSync(join(tmpdir(), 'synod-logs-'));
  readonly clock = new VirtualClock();
  readonly component = aComponent(this.clock);
  readonly jobs = new Map<string, JobRecord>();
  /** The ids of the runs that their schedules keep. */
  readonly keptRuns = new Set<string>();
  /** The disk's free space while the archive is empty. The archive leaves 1 GiB of it. */
  freeBytes = 100_000 * MIB;
  /** The disk's free inodes while the archive is empty. The archive leaves 10,000 of them. */
  freeInodes = 1_000_000;
  archive: LogArchive;

  constructor(private readonly settings: Partial<ArchiveSettings> = {}) {
    this.archive = this.open();
  }

  /** Opens the archive again, as a restart does. */
  open(stores: Partial<ArchiveStores> = {}): LogArchive {
    const defaults = { maxBytes: 40 * MIB, maxLogs: 1_000, keptForMs: 7 * DAY_MS, isAgeExplicit: false };
    const store = new FileLogStore(join(this.directory, 'attempts'), () => {
      const freeBytes = this.freeBytes - this.archive.index.bytes;
      const freeInodes = this.freeInodes - 2 * this.archive.index.count;
      return Promise.resolve({ freeBytes, totalBytes: 200_000 * MIB, freeInodes, totalInodes: 2_000_000 });
    });
    this.archive = new LogArchive(
      { settings: { copiesAll: false, ...defaults, ...this.settings }, store, ...stores },
      {
        findJob: (jobId) => Promise.resolve(this.jobs.get(jobId)),
        isKept: (run) => run !== undefined && this.keptRuns.has(run.runId),
        component: this.component,
        clock: this.clock,
        agingClock: this.clock,
        timers: this.clock,
        logger: quiet,
      },
    );
    return this.archive;
  }

  async close(): Promise<void> {
    await this.archive.stop();
    rmSync(this.directory, { recursive: true });
  }

  /** Makes a job known. With `scheduleId`, it is one of that schedule's kept runs. */
  addJob(jobId: string, queue = 'default', scheduleId?: string): void {
    const firing = scheduleId === undefined ? undefined : ({ scheduleId, nominalMs: 0, origin: 'timer' } as const);
    const finishedAtMs = this.clock.wallMs();
    this.jobs.set(jobId, aFinishedJob(1, { jobId, spec: aSpec({ queue }), finishedAtMs, ...(firing && { firing }) }));
    if (firing !== undefined) this.keptRuns.add(jobId);
  }

  /** Marks the output of a job's first attempt as cleared, and returns the job's new record. */
  clearOutput(jobId: string): JobRecord {
    const job = { ...this.jobs.get(jobId), attempts: [{ attempt: 1, outputCleared: true }] } as unknown as JobRecord;
    this.jobs.set(jobId, job);
    return job;
  }

  copy(jobId: string, list: readonly Chunk[], complete = true, attempt = 1) {
    return this.archive.copy({ jobId, attempt }, { read: () => chunks(list, complete), hasEnded: complete }, NEVER);
  }

  /** Archives the output of a new job. */
  keep(jobId: string, bytes: number, queue?: string, scheduleId?: string) {
    this.clock.advance(1);
    this.addJob(jobId, queue, scheduleId);
    return this.copy(jobId, outputOf(bytes));
  }

  async read(jobId: string, from = START, endsOnly = false) {
    const list: Chunk[] = [];
    const reading = this.archive.read({ jobId, attempt: 1 }, from, endsOnly);
    let next = await reading.next();
    for (; !next.done; next = await reading.next()) list.push(next.value);
    const stdout = Buffer.concat(list.filter(({ stream }) => stream === 'LOG_STREAM_STDOUT').map(({ data }) => data));
    return { chunks: list, stdout, complete: next.value };
  }

  get jobIds(): string[] {
    return this.archive.index
      .all()
      .map(({ jobId }) => jobId)
      .sort();
  }
}
