import { readHttpResult, SynodClientError, type Job, type JobSpec } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { CliError, EXIT } from '../../errors/failure.js';
import { unsentFileHint } from '../../files/unsent-file-hint.js';
import { noteSentFiles } from '../../files/sent-file-notices.js';
import { uploadBundles } from '../../files/upload.js';
import { withExamples } from '../../flags/flags.js';
import { readStdin } from '../../io/stdin.js';
import { refuseDataFile } from '../../job-file/data-file.js';
import { refuseFolderAsCommand } from '../../job-file/folder.js';
import { execSpec, takesArguments } from '../../job-options/exec-options.js';
import { jobNotices } from '../../job-options/flag-notices.js';
import { addHttpFlags, httpSpec, type HttpFlags } from '../../job-options/http-options.js';
import { addJobFlags, type JobFlags, keyOptions } from '../../job-options/job-options.js';
import { addSecretFlags } from '../../job-options/secret-options.js';
import { addUniqueFlags } from '../../job-options/unique-options.js';
import { duplicateText } from '../../output/duplicate-text.js';
import type { CliSession } from '../../session/session.js';
import { SECRET_MASK } from '../../text/secret-mask.js';
import { statusOfResult } from '../../values/result-status.js';
import { IdleTimeout } from '../../waiting/idle-timeout.js';
import { reportOutcome } from '../../waiting/outcome.js';
import { jobStatusLine, reportWhileWaiting } from '../../waiting/waiting.js';
import { RunOutput } from './run-output.js';

/**
 * After the job has finished, the CLI stops waiting for the remaining output if none arrives for this long. The value
 * is longer than the cluster takes to detect a dead worker.
 */
const OUTPUT_IDLE_TIMEOUT_MS = 15_000;
/** After Ctrl-C or SIGTERM, how long to wait for the cluster to accept the cancellation. */
const CANCEL_TIMEOUT_MS = 3_000;
const NOTHING = new Uint8Array(0);

export function addRunCommand(root: UsageCommand, session: CliSession): void {
  const command = root
    .command('run')
    .summary('run a command or HTTP request as a job and stream its output')
    .description(
      "Submits a command as a job, streams its stdout and stderr, and exits with the command's exit status. If " +
        'signal N killed the command, the status is 128 + N; if the job ended without an exit status, it is 1, with ' +
        'the reason on stderr. Ctrl-C cancels the job and waits for it to end; a second Ctrl-C exits immediately. ' +
        'A file or a pipe gets the stdout of one attempt. With --retries or polling, it gets the last attempt when the ' +
        'job has finished, and earlier attempts go to stderr. Otherwise stdout is streamed, and the status is 1 if ' +
        'another attempt follows output. ' +
        "With --output json or yaml, stdout holds only the finished job as an object, and both of the command's " +
        'streams go to stderr. With --http, sends a request instead and prints the response body; exits with 0 if ' +
        'the response status was expected, otherwise with 1.',
    )
    .usage('[options] -- <command> [arguments…]  |  --http <url>')
    .argument('[command...]', 'the command and its arguments, after --')
    .option('--stdin', 'read standard input to its end and pass it to the command');
  addJobFlags(addHttpFlags(command));
  addUniqueFlags(command);
  addSecretFlags(command, session.io.env);
  withExamples(command, [
    ["synod run -- sh -c 'echo hello; exit 3'", 'print hello and exit with 3'],
    ['synod run --timeout 30s --env STAGE=test -- ./build.sh', 'stop the command after 30 seconds'],
    ['synod run --script backup.sh -- shop', 'send a local script to a worker and run it with one argument'],
    ['synod run --with extract.py --with lib/ -- python3 extract.py', 'send local files with the command'],
    ['synod run --image python:3.13-slim -- python3 --version', 'run a command in a container'],
    ['synod run --http https://example.org/health', 'send a request from a worker and print the response'],
    ['tar c . | synod run --stdin -- tar t', 'pass standard input to the command'],
  ]);
  command.action(async (words: string[], flags: JobFlags & HttpFlags & { readonly stdin?: boolean }) => {
    if (!takesArguments(flags)) {
      refuseDataFile(words);
      refuseFolderAsCommand(session, words);
    }
    const request = await httpSpec(session, words, flags);
    const stdin = flags.stdin === true ? await readStdin(session.io) : undefined;
    const spec = request ?? (await execSpec(words, flags, stdin));
    for (const notice of jobNotices(spec)) session.note(notice);
    await noteSentFiles(session, spec);
    await uploadBundles(session.client, [spec]);
    const output = await RunOutput.open(session, spec);
    try {
      session.exitStatus = await new JobRun(session, output).run(spec, keyOptions(flags));
    } finally {
      await output.close();
    }
  });
}

/** One invocation of `synod run`, from submission to exit status. */
class JobRun {
  private readonly leaving = new AbortController();
  private jobId = '';
  private interrupts = 0;
  private cancelTimer: NodeJS.Timeout | undefined;
  /** The exit status to use because stdout or stderr can no longer be written. Undefined while both work. */
  private lossStatus: number | undefined;
  /** True if some of the job's output could not be retrieved, or if stdout got another attempt than the last. */
  private isIncomplete = false;
  private hasOutput = false;

  constructor(
    private readonly session: CliSession,
    private readonly output: RunOutput,
  ) {}

  async run(spec: JobSpec, key: ReturnType<typeof keyOptions>): Promise<number> {
    const { io, client } = this.session;
    const stopListening = [
      io.onInterrupt(() => this.interrupt()),
      io.onBrokenPipe((status) => this.outputLost(status)),
    ];
    try {
      const { jobId, duplicate } = await client.submit(spec, { signal: this.leaving.signal, ...key });
      if (duplicate) this.session.note(await duplicateText(this.session.client, jobId, spec));
      this.jobId = jobId;
      if (this.interrupts > 0) this.cancel();
      return await this.follow();
    } catch (error) {
      if (this.leaving.signal.aborted) return EXIT.interrupted;
      throw error;
    } finally {
      clearTimeout(this.cancelTimer);
      for (const stop of stopListening) stop();
    }
  }

  private async follow(): Promise<number> {
    const { client, structured } = this.session;
    const idleTimeout = new IdleTimeout(OUTPUT_IDLE_TIMEOUT_MS);
    const copying = this.copyOutput(idleTimeout);
    const ended = client.wait(this.jobId, { signal: this.leaving.signal, loadResult: structured });
    const job = await reportWhileWaiting(this.session, ended, () =>
      jobStatusLine(this.session, this.jobId, () => this.hasOutput),
    );
    idleTimeout.set();
    await copying;
    idleTimeout.clear();
    if (this.lossStatus === undefined && !(await this.output.finish(job))) this.isIncomplete = true;
    if (structured) await this.session.print(this.session.document(job));
    else await this.printAnswer(job);
    return this.statusOf(job);
  }

  /** For an HTTP job, prints the response body, as curl would. */
  private async printAnswer(job: Job): Promise<void> {
    const answer = job.spec.http === undefined ? undefined : readHttpResult(job.attempts.at(-1)?.result ?? NOTHING);
    if (answer === undefined || this.lossStatus !== undefined) return;
    // The secret may have been masked only in the URL or in a header, which are not printed.
    const isMasked = job.attempts.at(-1)?.resultMasked && Buffer.from(answer.body).includes(SECRET_MASK);
    if (isMasked && this.session.io.stdout.isTTY !== true) {
      const advice = `look at it with: synod job show ${job.jobId}`;
      return this.reportMissing(`a secret was masked in the answer, so it is written only to a terminal; ${advice}`);
    }
    await this.session.printLog('stdout', answer.body);
    if (answer.truncated) this.reportMissing(`only the first ${answer.body.length} bytes of the answer are kept`);
  }

  private statusOf(job: Job): number {
    if (this.lossStatus !== undefined) return this.lossStatus;
    if (this.interrupts > 0) {
      this.session.note(
        job.state === 'cancelled' ? `job ${job.jobId} was cancelled` : `job ${job.jobId} has ${job.state}`,
      );
      return EXIT.interrupted;
    }
    const missesOutput = this.isIncomplete;
    const status = reportOutcome(this.session, job, missesOutput);
    const hint = unsentFileHint(job);
    if (hint !== undefined) this.session.note(hint);
    return status === EXIT.ok && missesOutput ? EXIT.failure : status || statusOfResult(this.session, job);
  }

  private reportMissing(what: string): void {
    this.isIncomplete = true;
    this.session.note(what);
  }

  private async copyOutput(idleTimeout: IdleTimeout): Promise<void> {
    const { client } = this.session;
    const signal = AbortSignal.any([idleTimeout.signal, this.leaving.signal]);
    try {
      for await (const chunk of client.logs(this.jobId, { follow: true, lossless: true, signal })) {
        if (this.lossStatus !== undefined) return;
        this.hasOutput = true;
        await idleTimeout.during(this.output.write(this.jobId, chunk));
      }
    } catch (error) {
      if (this.leaving.signal.aborted || this.lossStatus !== undefined) return;
      if (error instanceof CliError) {
        this.session.note(error.message);
        return this.outputLost(error.exitStatus);
      }
      if (!(error instanceof SynodClientError)) throw error;
      this.reportMissing(`the end of the output is missing; see: synod job logs ${this.jobId}`);
    }
  }

  private interrupt(): void {
    this.interrupts += 1;
    if (this.interrupts > 1) {
      const where = this.jobId === '' ? '' : `; look at it with: synod job show ${this.jobId}`;
      this.session.note(`left${where}`);
      this.leaving.abort();
      return;
    }
    this.cancelTimer = setTimeout(() => this.leaveWithoutAnswer(), CANCEL_TIMEOUT_MS);
    if (this.jobId === '') this.session.note('cancelling; press Ctrl-C again to leave at once');
    else {
      this.session.note(`cancelling job ${this.jobId}; press Ctrl-C again to leave at once`);
      this.cancel();
    }
  }

  /**
   * Exits without waiting any longer for a coordinator to confirm that the job is cancelled. A user who pressed Ctrl-C
   * doesn't want to keep waiting.
   */
  private leaveWithoutAnswer(): void {
    const what =
      this.jobId === ''
        ? 'a job that was submitted runs on; look for it with: synod jobs'
        : `job ${this.jobId} may run on; cancel it with: synod job cancel ${this.jobId}`;
    this.session.note(`left, as the cluster does not answer: ${what}`);
    this.leaving.abort();
  }

  /**
   * Called when the CLI can no longer write to its stdout, its stderr or its spool. Cancels the job, just as SIGPIPE would end a local
   * command.
   */
  private outputLost(status: number): void {
    if (this.lossStatus !== undefined) return;
    this.lossStatus = status;
    if (this.jobId !== '') this.cancel('its output could not be written any more');
  }

  private cancel(reason = 'interrupted by Ctrl-C'): void {
    const { client } = this.session;
    const taken = client.cancel(this.jobId, { reason, signal: this.leaving.signal, deadlineMs: Infinity });
    taken
      .catch((error: unknown) => {
        if (this.leaving.signal.aborted) return;
        this.session.note(`the job can't be cancelled: ${error instanceof Error ? error.message : String(error)}`);
      })
      .finally(() => clearTimeout(this.cancelTimer));
  }
}
