import type { LogChunk, LogOptions, LogStreamName } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { withChildName } from '@synod/wire';
import { EXIT } from '../../errors/failure.js';
import { checked, withExamples } from '../../flags/flags.js';
import { findDurableJob, outputOfAllAttempts } from '../../output/durable-output.js';
import { lastLines } from '../../output/last-lines.js';
import { LogStamper } from '../../output/log-stamps.js';
import type { CliSession } from '../../session/session.js';

const attempt = option.integer({ summary: '', min: 1, max: 1_000_000, unit: 'attempt, from 1' });
const lines = option.integer({ summary: '', min: 0, max: 1_000_000, unit: 'lines' });
const bytes = option.integer({ summary: '', min: 0, max: Number.MAX_SAFE_INTEGER, unit: 'bytes' });

export interface LogsFlags {
  readonly follow?: boolean;
  readonly tail?: number;
  readonly attempt?: number;
  readonly stdout?: boolean;
  readonly stderr?: boolean;
  readonly timestamps?: boolean;
  readonly stdoutPosition?: number;
  readonly stderrPosition?: number;
  readonly cursor?: string;
  readonly bestEffort?: boolean;
}

export function addLogs(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('logs')
    .summary('print the output of a job')
    .description(
      "Prints the output of a job's latest attempt: its stdout to stdout and its stderr to stderr. A file or a " +
        'pipe gets them byte for byte. ' +
        'If that stdout of a command has a gap, or --follow meets a further attempt after it, the status is 1. ' +
        'For a job with durable steps, prints the output of all attempts, unless an attempt or a position is given. ' +
        'With --output json, prints one object per line: ' +
        '{"attempt","stream","position","data","truncated","times"}, with data in base64. To resume, pass position ' +
        'plus the length of data to --stdout-position or --stderr-position. Workers keep only the end of a long ' +
        'output; a line on stderr reports what was dropped. For a workflow or an array, prints the output of its ' +
        'child jobs, each line after the name of its child. Its objects also have "part", which is that name, and ' +
        '"cursor", which --cursor takes to resume.',
    )
    .argument('<id>', 'id of the job')
    .option('--follow', 'stream new output, across attempts, until the job finishes')
    .option('--tail <lines>', 'show only this many lines from the end of the existing output', checked('--tail', lines))
    .option('--attempt <number>', 'attempt to read', checked('--attempt', attempt))
    .option('--stdout', 'only stdout')
    .option('--stderr', 'only stderr')
    .option('--timestamps', 'prefix each line with the time at which the worker received it')
    .option('--stdout-position <bytes>', 'skip this many bytes of stdout', checked('--stdout-position', bytes))
    .option('--stderr-position <bytes>', 'skip this many bytes of stderr', checked('--stderr-position', bytes))
    .option('--cursor <cursor>', 'resume the output of a workflow or an array after this cursor')
    .option('--best-effort', 'exit with 0 even if a file or a pipe gets output with a gap, or from several attempts');
  withExamples(command, [
    ['synod job logs ID --follow --timestamps', 'follow the output, with timestamps'],
    ['synod job logs ID --tail 20 --follow', 'print the last 20 lines, then follow'],
    ['synod job logs ID --attempt 1 --stderr', "print the first attempt's stderr"],
  ]);
  command.action(async (jobId: string, flags: LogsFlags) => {
    const printed = await printLogs(session, jobId, flags);
    const flaw = isUsedAsData(session, flags) ? await flawOf(session, jobId, flags, printed) : undefined;
    if (flaw === undefined) return;
    session.note(`${flaw}; to accept that, add --best-effort`);
    session.exitStatus = EXIT.failure;
  });
}

/** What was printed of the job's own stdout, as opposed to that of its child jobs. */
interface PrintedStdout {
  firstAttempt: number | undefined;
  hasGap: boolean;
}

/** Whether a file or a pipe gets the exact bytes of stdout, and nothing in them marks a gap or another attempt. */
function isUsedAsData({ io, structured }: CliSession, { tail, timestamps, bestEffort }: LogsFlags): boolean {
  return io.stdout.isTTY !== true && !structured && tail === undefined && !timestamps && !bestEffort;
}

/** Says why the printed stdout of a command is not the whole output of one attempt. A handler's output is only a log. */
async function flawOf(
  { client }: CliSession,
  jobId: string,
  flags: LogsFlags,
  { firstAttempt, hasGap }: PrintedStdout,
): Promise<string | undefined> {
  const followsAttempts = flags.follow === true && flags.attempt === undefined;
  if (firstAttempt === undefined || (!hasGap && !followsAttempts)) return undefined;
  const { spec, attempts } = await client.get(jobId, { loadResult: false });
  if (spec.exec === undefined) return undefined;
  const last = attempts.at(-1)?.attempt ?? firstAttempt;
  if (followsAttempts && last > firstAttempt) {
    return `stdout has the output of attempts ${firstAttempt} to ${last}, and --attempt ${last} prints only the last`;
  }
  return hasGap ? 'stdout lacks some of the output' : undefined;
}

/** Prints a job's output. With JSON or YAML output, the fields of `about` are added to each printed object. */
export async function printLogs(
  session: CliSession,
  jobId: string,
  flags: LogsFlags,
  about: object = {},
): Promise<PrintedStdout> {
  const both = flags.stdout === flags.stderr;
  const wanted = (stream: LogStreamName) => both || flags[stream] === true;
  const stamper = flags.timestamps === true ? new LogStamper() : undefined;
  const options = {
    follow: flags.follow === true,
    positions: { stdout: flags.stdoutPosition ?? 0, stderr: flags.stderrPosition ?? 0 },
    ...(flags.attempt === undefined ? {} : { attempt: flags.attempt }),
    ...(flags.cursor === undefined ? {} : { cursor: flags.cursor }),
  };
  const { client } = session;
  const hasStartingPoint = [flags.attempt, flags.cursor, flags.stdoutPosition, flags.stderrPosition].some(
    (flag) => flag !== undefined,
  );
  const durableJob = hasStartingPoint ? undefined : await findDurableJob(session, jobId, options.follow);
  const read = (from: LogOptions) =>
    durableJob === undefined || from.fromAttempt !== undefined
      ? client.logs(jobId, from)
      : outputOfAllAttempts(session, durableJob, from);
  const output = flags.tail === undefined ? read(options) : lastLines(read, options, flags.tail, wanted);
  const printed: PrintedStdout = { firstAttempt: undefined, hasGap: false };
  let isEmpty = true;
  for await (const chunk of output) {
    isEmpty = false;
    if (wanted(chunk.stream) || isMissingChild(chunk)) await printChunk(session, chunk, stamper, about);
    if (chunk.stream === 'stdout' && wanted('stdout') && chunk.part === undefined) {
      printed.firstAttempt ??= chunk.attempt;
      printed.hasGap ||= chunk.truncated;
    }
  }
  // A step or a task whose record is gone can still be named through its parent, as in `ID.load`.
  if (isEmpty && jobId.includes('.') && (await client.get(jobId, { loadResult: false })).attemptsNotKept)
    session.note(`the output of ${jobId} is no longer kept; see the history in synod cluster status`);
  return printed;
}

async function printChunk(
  session: CliSession,
  chunk: LogChunk,
  stamper: LogStamper | undefined,
  about: object,
): Promise<void> {
  if (session.structured) {
    const { attempt: number, stream, position, data, truncated, times, part, cursor } = chunk;
    const child = part === undefined ? {} : { part, cursor };
    return session.print(
      session.item({ ...about, attempt: number, stream, position, data, truncated, times, ...child }),
    );
  }
  if (chunk.truncated) session.note(goneText(chunk));
  const data = stamper === undefined ? chunk.data : stamper.stamp(chunk);
  await session.printLog(chunk.stream, bytesToPrint({ ...chunk, data }));
}

/** Returns a chunk's bytes. Lines from a workflow step or an array task get the name of that child job. */
export function bytesToPrint({ part, data }: LogChunk): Uint8Array {
  return part === undefined ? data : withChildName(part, data);
}

/** True if the chunk only reports that the rest of a child job's output can't be read. That concerns both streams. */
function isMissingChild({ part, truncated, data }: LogChunk): boolean {
  return part !== undefined && truncated && data.length === 0;
}

/**
 * Returns a notice that the job's output before this chunk is no longer stored. The notice normally says how many bytes
 * are missing. That number is unknown if the chunk's position is 0. Such a chunk is the short excerpt from the end of
 * the output that is saved in the job's record.
 */
export function goneText(chunk: LogChunk): string {
  const { position, stream, part, truncatedReason } = chunk;
  const reason = truncatedReason === undefined ? '' : `: ${truncatedReason}`;
  const child = part === undefined ? '' : `[${part}] `;
  if (isMissingChild(chunk)) return `${child}some output is missing`;
  return position === 0
    ? `${child}only the last part of ${stream} is left${reason}`
    : `${child}output before byte ${position} of ${stream} is no longer kept`;
}
