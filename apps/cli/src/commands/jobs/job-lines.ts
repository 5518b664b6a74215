import type { JobLines, LinesQuery, LogLine } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { LINES_MAX, withChildName } from '@synod/wire';
import { checked, withExamples } from '../../flags/flags.js';
import { findDurableJob } from '../../output/durable-output.js';
import type { CliSession } from '../../session/session.js';

const attempt = option.integer({ summary: '', min: 1, max: 1_000_000, unit: 'attempt, from 1' });
const count = option.integer({ summary: '', min: 1, max: LINES_MAX, unit: 'lines' });
const bytes = option.integer({ summary: '', min: 0, max: Number.MAX_SAFE_INTEGER, unit: 'bytes' });
const stream = option.choice({ summary: '', choices: ['stdout', 'stderr'] });
const DEFAULT_LINES = 200;

export function addLines(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('lines')
    .summary("search a job's output, or print a range of lines")
    .description(
      'Prints lines from a long output without downloading all of it. --output json adds the byte position of ' +
        'each line and the size of each stream. For a workflow or an array, prints the lines of its child jobs, ' +
        'each after the name of its child.',
    )
    .argument('<id>', 'id of the job')
    .option('--search <text>', 'only lines that contain this text (ignoring case and colour codes)')
    .option(
      '--limit <lines>',
      `number of lines to print from the position onward (default ${DEFAULT_LINES})`,
      checked('--limit', count),
    )
    .option('--tail <lines>', 'number of lines to print before the position', checked('--tail', count))
    .option('--attempt <number>', 'attempt to read (default: the latest)', checked('--attempt', attempt))
    .option('--stream <name>', 'only stdout or stderr', checked('--stream', stream))
    .option(
      '--stdout-position <bytes>',
      'byte position in stdout (default: the start, or the end with --tail)',
      checked('--stdout-position', bytes),
    )
    .option('--stderr-position <bytes>', 'byte position in stderr (same default)', checked('--stderr-position', bytes))
    .option('--cursor <cursor>', 'position in the output of a workflow or an array (same default)');
  withExamples(command, [
    ['synod job lines ID --search error --tail 5', 'print the last five lines that contain "error"'],
  ]);
  command.action(async (jobId: string, flags: LinesQuery) => {
    const found = await gather(session, jobId, flags);
    if (session.structured) await session.print(session.document(found));
    else await session.printLog('stdout', Buffer.from(found.lines.map((line) => lineText(line, flags)).join('')));
    const { more, stdout, stderr, toCursor } = found;
    if (stdout.truncated || stderr.truncated)
      session.note(toCursor === undefined ? 'older output is no longer kept' : 'some output of child jobs is missing');
    if (more && flags.tail === undefined && !session.structured) session.note(continuationText(found));
    if (flags.attempt === undefined && found.attempt > 1 && (await findDurableJob(session, jobId)))
      session.note(`this is only attempt ${found.attempt}; for the output of all attempts: synod job logs ${jobId}`);
  });
}

function lineText({ text, partial, part }: LogLine, { search }: LinesQuery): string {
  if (part !== undefined) return withChildName(part, Buffer.from(`${text}\n`)).toString();
  return partial && search === undefined ? text : `${text}\n`;
}

function continuationText({ stdout, stderr, toCursor }: JobLines): string {
  if (toCursor !== undefined) return `go on with --cursor ${toCursor}`;
  return `of ${stdout.sizeBytes + stderr.sizeBytes} bytes; go on with --stdout-position ${stdout.to} --stderr-position ${stderr.to}`;
}

/**
 * Fetches the requested number of lines of a job's output, or fewer if the output ends first. This may take several
 * requests, because the size of one response is limited.
 */
async function gather({ client }: CliSession, jobId: string, query: LinesQuery): Promise<JobLines> {
  const wanted = query.tail ?? query.limit ?? DEFAULT_LINES;
  const backwards = query.tail !== undefined;
  let found = await client.lines(jobId, query);
  while (found.more && found.lines.length < wanted) {
    const edge = backwards ? 'from' : 'to';
    const cursor = backwards ? found.fromCursor : found.toCursor;
    const place =
      cursor === undefined
        ? { attempt: found.attempt, stdoutPosition: found.stdout[edge], stderrPosition: found.stderr[edge] }
        : { cursor };
    // A page of output may end in the middle of a line. Drop that partial line, because the next page returns it again.
    const settled =
      backwards || cursor !== undefined
        ? found.lines
        : found.lines.filter((line) => line.position < found[line.stream].to);
    const next = await client.lines(jobId, {
      ...query,
      ...place,
      [backwards ? 'tail' : 'limit']: wanted - settled.length,
    });
    const span = (name: 'stdout' | 'stderr') => ({
      ...found[name],
      [edge]: next[name][edge],
      truncated: found[name].truncated || next[name].truncated,
    });
    found = {
      ...next,
      ...(cursor !== undefined && (backwards ? { toCursor: found.toCursor } : { fromCursor: found.fromCursor })),
      lines: backwards ? [...next.lines, ...settled] : [...settled, ...next.lines],
      stdout: span('stdout'),
      stderr: span('stderr'),
    };
  }
  return found;
}
