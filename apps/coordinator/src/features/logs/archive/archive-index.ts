import { FairPool } from '@synod/base';
import type { RunRef } from '@synod/jobs';
import { bytesIn } from './manifest.js';
import type { LogId, Manifest } from './manifest.js';

/** A file takes whole blocks of its disk. */
const BLOCK_BYTES = 4_096;

/** The disk space that a log's output and its manifest take. */
function sizeOf({ pieces }: Manifest): number {
  return (Math.ceil(bytesIn(pieces) / BLOCK_BYTES) + 1) * BLOCK_BYTES;
}

function orderOf({ writtenAtMs }: Manifest): number {
  return writtenAtMs;
}

/**
 * Lists the archived logs, and decides which one goes when the archive is full. The logs of schedules' kept runs may
 * claim half of the archive, in which the largest schedule loses first. Among all other logs, the largest queue does.
 */
export class ArchiveIndex {
  private readonly byJob = new Map<string, readonly Manifest[]>();
  private readonly kept = new FairPool<Manifest>({ userOf: ({ run }) => run?.scheduleId ?? '', orderOf, sizeOf });
  private readonly others = new FairPool<Manifest>({ userOf: ({ queue }) => queue, orderOf, sizeOf });

  constructor(private readonly isKept: (run: RunRef | undefined) => boolean) {}

  get count(): number {
    return this.kept.count + this.others.count;
  }

  get bytes(): number {
    return this.kept.size + this.others.size;
  }

  get({ jobId, attempt }: LogId): Manifest | undefined {
    return this.byJob.get(jobId)?.find((log) => log.attempt === attempt);
  }

  ofJob(jobId: string): readonly Manifest[] {
    return this.byJob.get(jobId) ?? [];
  }

  all(): Manifest[] {
    return [...this.byJob.values()].flat();
  }

  /** Adds a log, or replaces its manifest. */
  set(log: Manifest): void {
    this.delete(log);
    this.byJob.set(log.jobId, [...this.ofJob(log.jobId), log]);
    this.poolOf(log).add(log);
  }

  delete(id: LogId): void {
    const log = this.get(id);
    if (log === undefined) return;
    const rest = this.ofJob(id.jobId).filter((other) => other !== log);
    if (rest.length === 0) this.byJob.delete(id.jobId);
    else this.byJob.set(id.jobId, rest);
    if (!this.kept.remove(log)) this.others.remove(log);
  }

  /** Checks again whether a log belongs to a kept run. */
  reclassify(log: Manifest): void {
    if (this.get(log) === log && !this.poolOf(log).has(log)) this.set(log);
  }

  /** Returns the log to remove next, or undefined if `addedBytes` more fit within these limits. */
  nextToEvict(maxLogs: number, maxBytes: number, addedBytes: number): Manifest | undefined {
    if (this.bytes + addedBytes > maxBytes) {
      return this.kept.nextToEvict({ maxSize: maxBytes / 2 }) ?? this.others.nextToEvict({ maxSize: 0 });
    }
    if (this.count <= maxLogs) return undefined;
    return this.kept.nextToEvict({ maxCount: maxLogs / 2 }) ?? this.others.nextToEvict({ maxCount: 0 });
  }

  private poolOf({ run }: Manifest): FairPool<Manifest> {
    return this.isKept(run) ? this.kept : this.others;
  }
}
