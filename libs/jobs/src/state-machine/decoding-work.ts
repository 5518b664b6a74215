// A small command can be slow to apply: it unpacks the page of each job that it changes, and the end of a called job
// also changes that job's caller. A coordinator uses these estimates to pace its commands (ADR 0042). They depend on
// which jobs are packed, so they differ between replicas, and never decide what a command does.
import { recipientOf } from '../features/durable-steps/messages/send-message.js';
import type { AttemptReport, Command } from '../model/commands/commands.js';
import type { JobsState } from '../model/jobs-state.js';
import type { JobId } from '../model/records/jobs/job.js';
import { journalCharge } from '../model/storage/charges.js';
import { rowsLength } from '../model/storage/job-pack.js';
import type { JobPack } from '../model/storage/job-pack.js';

/** A change to a limit key moves at most as many jobs between indexes as the highest limit for a key. */
const MAX_MOVED_JOBS = 10_000;
/** Moving a job takes about as long as decoding this many bytes. */
const BYTES_PER_MOVED_JOB = 200;

/** Estimates the bytes of stored jobs that applying the command decodes. */
export function decodedBytesOf(state: JobsState, command: Command): number {
  if (command.type === 'reportAttempts') {
    if (state.backlog.called.isEmpty) return 0;
    const work = new DecodingWork(state);
    for (const report of command.reports) work.addReport(report);
    return work.bytes;
  }
  if ('limitKey' in command) {
    const queues = 'queue' in command ? [command.queue] : (state.limits.find(command.name)?.queues ?? []);
    return queues.reduce((sum, queue) => sum + movedJobs(state, queue, command.limitKey), 0) * BYTES_PER_MOVED_JOB;
  }
  if (!('jobId' in command)) return 0;
  const work = new DecodingWork(state);
  const recipient = command.type === 'sendMessage' && command.job ? recipientOf(state, command) : undefined;
  work.addJob(recipient?.jobId ?? command.jobId, rowsLength);
  if (command.type === 'cancelJob') work.addCallerOf(command.jobId);
  return work.bytes;
}

/** Returns how many of a queue's jobs a change of one key's settings can offer or withdraw. */
function movedJobs(state: JobsState, queue: string, limitKey: string): number {
  const keys = state.queues.find(queue)?.keys;
  return Math.min(keys?.loadOf(limitKey)?.ready ?? 0, MAX_MOVED_JOBS);
}

/** Splits reports, in their order, into chunks that each end with the report that takes them to `maxBytes`. */
export function splitByDecodedBytes(
  state: JobsState,
  reports: readonly AttemptReport[],
  maxBytes: number,
): (readonly AttemptReport[])[] {
  // Only the report of a called job decodes anything.
  if (state.backlog.called.isEmpty && reports.length > 0) return [reports];
  const chunks: (readonly AttemptReport[])[] = [];
  let work = new DecodingWork(state);
  let from = 0;
  for (const [index, report] of reports.entries()) {
    work.addReport(report);
    if (work.bytes < maxBytes && index < reports.length - 1) continue;
    chunks.push(reports.slice(from, index + 1));
    work = new DecodingWork(state);
    from = index + 1;
  }
  return chunks;
}

/** Adds up the work of one command, which decodes each job and each pack only once. */
class DecodingWork {
  bytes = 0;
  private readonly counted = new Set<JobId | JobPack>();

  constructor(private readonly state: JobsState) {}

  /** A job with an active attempt is never packed, so only its caller counts. */
  addReport({ jobId, end }: AttemptReport): void {
    if (end !== undefined) this.addCallerOf(jobId);
  }

  addCallerOf(jobId: JobId): void {
    if (this.state.backlog.called.isEmpty) return;
    const callerId = this.state.jobs.peek(jobId)?.calledBy?.jobId;
    // One command can have thousands of callers. Calling `rowsLength` for each would be slow, so the whole pack counts.
    if (callerId !== undefined) this.addJob(callerId, (pack) => pack.length);
  }

  addJob(jobId: JobId, measure: (pack: JobPack) => number): void {
    if (this.counted.has(jobId)) return;
    this.counted.add(jobId);
    const pack = this.state.jobs.packOf(jobId);
    if (pack === undefined) {
      // A checkpoint may pack the job before the command is applied.
      this.bytes += journalCharge(this.state.jobs.peek(jobId)?.journal);
    } else if (!this.counted.has(pack)) {
      this.counted.add(pack);
      this.bytes += measure(pack);
    }
  }
}
