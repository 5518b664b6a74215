import type { Job, JobSpec, LogChunk } from '@synod/client';
import { OUTPUT_LOST } from '@synod/wire';
import { Spool } from '../../io/spool.js';
import type { CliSession } from '../../session/session.js';
import { bytesToPrint, goneText } from '../jobs/job-logs.js';

/** What has been read of the output of the job, or of one task of an array. */
interface Source {
  attempt: number;
  /** True if some of that attempt's output is missing. */
  hasGap: boolean;
  /** The attempt whose output has been written to stdout. */
  writtenAttempt: number | undefined;
}

/**
 * Prints the output of `synod run`, so that a file or a pipe gets the stdout of only one attempt.
 *
 * If further attempts are expected, stdout is spooled until it is known which attempt was the last, and earlier attempts
 * go to stderr. Otherwise stdout is streamed, and can't be taken back. A later attempt then goes to stderr, and the
 * output counts as wrong. A terminal shows all attempts as they run.
 */
export class RunOutput {
  /** By the name of the array task, or by the job's id. */
  private readonly sources = new Map<string, Source>();

  private constructor(
    private readonly session: CliSession,
    private readonly isPiped: boolean,
    private readonly spool: Spool | undefined,
  ) {}

  static async open(session: CliSession, { exec, retry, poll }: JobSpec): Promise<RunOutput> {
    const isPiped = exec !== undefined && !session.structured && session.io.stdout.isTTY !== true;
    const expectsAttempts = retry !== undefined || poll !== undefined;
    return new RunOutput(session, isPiped, isPiped && expectsAttempts ? await Spool.open() : undefined);
  }

  async write(jobId: string, chunk: LogChunk): Promise<void> {
    const { session, spool } = this;
    const name = chunk.part === undefined ? jobId : `${jobId}.${chunk.part}`;
    const source = this.sources.get(name) ?? { attempt: 1, hasGap: false, writtenAttempt: undefined };
    this.sources.set(name, source);
    if (chunk.attempt > source.attempt) {
      await this.moveOn(name, source, chunk.attempt);
      if (chunk.part === undefined) session.note(`attempt ${chunk.attempt} of job ${jobId} begins`);
    }
    if (chunk.truncated) {
      session.note(goneText(chunk));
      source.hasGap = true;
    }

    const data = bytesToPrint(chunk);
    if (data.length === 0) return;
    if (chunk.stream === 'stderr' || session.structured) return session.printLog('stderr', data);
    if (spool !== undefined) return spool.append(name, data);
    if (this.isPiped) source.writtenAttempt ??= source.attempt;
    const followsOutput = this.isPiped && source.writtenAttempt !== source.attempt;
    return session.printLog(followsOutput ? 'stderr' : 'stdout', data);
  }

  /** Prints what was spooled, once the job has finished. Returns false if the output is incomplete or wrong. */
  async finish(job: Job): Promise<boolean> {
    let isRight = true;
    for await (const [name, { attempts }] of this.finishedSources(job)) {
      const last = attempts.at(-1);
      if (last?.errorType === OUTPUT_LOST) {
        if (name !== job.jobId) this.session.note(`job ${name}: ${last.message}`);
        isRight = false;
      }
      const source = this.sources.get(name);
      if (source === undefined || last === undefined) continue;
      // The last attempt may have printed nothing, so only the job's record shows it.
      if (last.attempt > source.attempt) await this.moveOn(name, source, last.attempt);
      if ((source.writtenAttempt ?? last.attempt) < last.attempt) {
        this.session.note(
          `stdout has the output of attempt ${source.writtenAttempt} of job ${name}, but attempt ${last.attempt} followed, whose output went to stderr; with --retries, stdout gets only the last attempt`,
        );
        isRight = false;
      }
    }
    for (const [name, { hasGap }] of this.sources) {
      await this.release(name, 'stdout');
      if (hasGap) isRight = false;
    }
    return isRight;
  }

  async close(): Promise<void> {
    await this.spool?.close();
  }

  /** Yields the job, or the tasks of an array whose output is data, each with its name in `sources`. */
  private async *finishedSources(job: Job): AsyncGenerator<readonly [string, Job]> {
    yield [job.jobId, job];
    if (job.parts === undefined || !this.isPiped) return;
    for await (const task of this.session.client.list({ parent: job.jobId, view: 'summary' })) {
      yield [`${job.jobId}.${task.part}`, task];
    }
  }

  /** Goes on to a later attempt. What was spooled turns out to be from an earlier one. */
  private async moveOn(name: string, source: Source, attempt: number): Promise<void> {
    await this.release(name, 'stderr');
    source.attempt = attempt;
    source.hasGap = false;
  }

  private async release(name: string, stream: LogChunk['stream']): Promise<void> {
    for await (const data of this.spool?.take(name) ?? []) await this.session.printLog(stream, data);
  }
}
