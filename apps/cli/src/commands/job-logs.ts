import type { LogChunk, LogStreamName } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { checked, withExamples } from '../flags/flags.js';
import { writeOut } from '../io/io.js';
import { lastLines } from '../output/last-lines.js';
import { LogStamper } from '../output/log-stamps.js';
import type { CliSession } from '../session/session.js';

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
}

export function addLogs(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('logs')
    .summary('print the output of a job')
    .description(
      "Prints the output of a job's latest attempt, byte for byte: its stdout to stdout and its stderr to stderr. " +
        'With --output json, prints one object per line: ' +
        '{"attempt","stream","position","data","truncated","times"}, with data in base64. To resume, pass position ' +
        'plus the length of data to --stdout-position or --stderr-position. Workers keep only the end of a long ' +
        'output; a line on stderr reports what was dropped.',
    )
    .argument('<id>', 'id of the job')
    .option('--follow', 'stream new output, across attempts, until the job finishes')
    .option('--tail <lines>', 'show only this many lines from the end of the existing output', checked('--tail', lines))
    .option('--attempt <number>', 'attempt to read', checked('--attempt', attempt))
    .option('--stdout', 'only stdout')
    .option('--stderr', 'only stderr')
    .option('--timestamps', 'prefix each line with the time at which the worker received it')
    .option('--stdout-position <bytes>', 'skip this many bytes of stdout', checked('--stdout-position', bytes))
    .option('--stderr-position <bytes>', 'skip this many bytes of stderr', checked('--stderr-position', bytes));
  withExamples(command, [
    ['synod job logs ID --follow --timestamps', 'follow the output, with timestamps'],
    ['synod job logs ID --tail 20 --follow', 'print the last 20 lines, then follow'],
    ['synod job logs ID --attempt 1 --stderr', "print the first attempt's stderr"],
  ]);
  command.action(async (jobId: string, flags: LogsFlags) => printLogs(session, jobId, flags));
}

/** Prints a job's output. With JSON or YAML output, the fields of `about` are added to each printed object. */
export async function printLogs(
  session: CliSession,
  jobId: string,
  flags: LogsFlags,
  about: object = {},
): Promise<void> {
  const both = flags.stdout === flags.stderr;
  const wanted = (stream: LogStreamName) => both || flags[stream] === true;
  const stamper = flags.timestamps === true ? new LogStamper() : undefined;
  const options = {
    follow: flags.follow === true,
    positions: { stdout: flags.stdoutPosition ?? 0, stderr: flags.stderrPosition ?? 0 },
    ...(flags.attempt === undefined ? {} : { attempt: flags.attempt }),
  };
  const { client } = session;
  const output =
    flags.tail === undefined ? client.logs(jobId, options) : lastLines(client, jobId, options, flags.tail, wanted);
  let isEmpty = true;
  for await (const chunk of output) {
    isEmpty = false;
    if (wanted(chunk.stream)) await printChunk(session, chunk, stamper, about);
  }
  const parts = isEmpty ? (await client.get(jobId)).parts : undefined;
  if (parts !== undefined)
    session.note(
      `each step or array task has its own output, such as: synod job logs ${jobId}.${parts.steps[0]?.name ?? 0}`,
    );
}

async function printChunk(
  session: CliSession,
  chunk: LogChunk,
  stamper: LogStamper | undefined,
  about: object,
): Promise<void> {
  if (session.structured) {
    const { attempt: number, stream, position, data, truncated, times } = chunk;
    return session.print(session.item({ ...about, attempt: number, stream, position, data, truncated, times }));
  }
  if (chunk.truncated) session.note(goneText(chunk));
  const data = stamper === undefined ? chunk.data : stamper.stamp(chunk);
  await writeOut(chunk.stream === 'stdout' ? session.io.stdout : session.io.stderr, data);
}

/**
 * Returns a notice that the job's output before this chunk is no longer stored. The notice normally says how many bytes
 * are missing. That number is unknown if the chunk's position is 0. Such a chunk is the short excerpt from the end of
 * the output that is saved in the job's record.
 */
export function goneText({ position, stream }: LogChunk): string {
  return position === 0
    ? `only the last part of ${stream} is left`
    : `output before byte ${position} of ${stream} is no longer kept`;
}
