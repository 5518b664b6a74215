import type { JobSpec } from '@synod/client';
import { UsageError, type UsageCommand } from '@synod/config';
import { withExamples } from '../flags/flags.js';
import { readStdin } from '../io/stdin.js';
import { refuseDataFile } from '../job-file/data-file.js';
import { FILE_NAME } from '../job-file/job-file.js';
import { execSpec, refuseExecFlags } from '../job-options/exec-options.js';
import { addHttpFlags, httpSpec, type HttpFlags } from '../job-options/http-options.js';
import { addJobFlags, jobOptions, keyOptions, readFlagFile, type JobFlags } from '../job-options/job-options.js';
import { addSecretFlags, handlerSecrets } from '../job-options/secret-options.js';
import type { CliSession } from '../session/session.js';
import { tellEnd } from '../waiting/outcome.js';
import { jobEnd } from '../waiting/waiting.js';
import { submitFiles } from './submit-files.js';

export interface SubmitFlags extends JobFlags, HttpFlags {
  readonly handler?: string;
  readonly payload?: string;
  readonly payloadFile?: string;
  readonly file?: string;
  readonly stdin?: boolean;
  readonly wait?: boolean;
}

const FLAGS_OF_FILES: readonly string[] = ['file', 'wait', 'idempotencyKey', 'idempotencyKeyLifetime'];

export function addSubmitCommand(root: UsageCommand, session: CliSession): void {
  const command = root
    .command('submit')
    .summary('submit a job, or many from a file, and print its id')
    .description(
      'Submits a command (behind --), a request (--http), a handler job (--handler), or the jobs of YAML or JSON files (-f, ' +
        'or just their names; all of them or none, after the queues and schedules that they set), and prints one id a line; with ' +
        '--output json {"jobId"}, or {"jobIds"} for a file. A job is safe when its id is printed. With --wait it also waits ' +
        'for the end, and exits as synod run does.',
    )
    .usage('[options] -- <command> [arguments…]  |  --http <url>  |  --handler <name>  |  <file>.yaml…')
    .argument('[command...]', 'the command and its arguments, behind --')
    .option('--handler <name>', 'handler of an SDK worker to run instead of a command')
    .option('--payload <text>', 'what the handler is given')
    .option('--payload-file <file>', 'the same from a file, or from the standard input with -')
    .option('--stdin', 'passes the standard input to the command (read to its end first)')
    .option('-f, --file <file>', 'submit the jobs of this file, or of the standard input with -')
    .option('--wait', 'wait for the end');
  addJobFlags(addHttpFlags(command));
  addSecretFlags(command, session.io.env);
  withExamples(command, [
    ["synod submit -- sh -c 'echo hello'", 'prints the id of the job'],
    ['synod submit --memory 512m --ulimit nofile=1024 --umask 027 -- ./build.sh', 'a command that is held to limits'],
    [
      'synod submit --http https://example.org/hook --body \'{"n": 1}\' --header "Content-Type: application/json"',
      'a POST',
    ],
    ['synod submit --handler resize --payload \'{"image": 7}\' --wait', 'a handler job, and wait for its end'],
    [
      'synod submit -f jobs.yaml',
      'many at once; jobs.yaml: [{exec: "echo 1"}, {exec: [ls, -l], queue: night, timeout: 30s}, {http: "http://x/y"}]',
    ],
  ]);
  command.action(async (words: string[], flags: SubmitFlags) => {
    const files = filesOf(words, flags);
    if (files === undefined) return submitOne(session, await specOf(session, words, flags), flags);
    if (Object.keys(flags).some((flag) => !FLAGS_OF_FILES.includes(flag)))
      throw conflict('--file', 'says everything about its jobs: only --wait and --idempotency-key go with it');
    return submitFiles(session, files, flags);
  });
}

/** The files whose jobs are to be submitted; undefined when the words are a command. */
export function filesOf(words: readonly string[], { file, handler }: SubmitFlags): readonly string[] | undefined {
  const [first = ''] = words;
  if (file === undefined && handler === undefined && !FILE_NAME.test(first)) refuseDataFile(words);
  if (file === undefined && (handler !== undefined || !FILE_NAME.test(first))) return undefined;
  const stray = words.find((word) => !FILE_NAME.test(word));
  if (stray === undefined) return file === undefined ? words : [file, ...words];
  const what = `${file ?? first} is a file of jobs, and ${stray} is none`;
  throw new UsageError({ code: 'invalidCombination', option: stray }, `${what}: submit files and commands apart`);
}

export async function specOf(session: CliSession, words: readonly string[], flags: SubmitFlags): Promise<JobSpec> {
  const { handler, payload, payloadFile } = flags;
  if (flags.http !== undefined && handler !== undefined) throw conflict('--http', 'and --handler exclude each other');
  const request = await httpSpec(session, words, flags);
  if (request !== undefined && payload === undefined && payloadFile === undefined) return request;
  if (handler === undefined) {
    if (payload !== undefined || payloadFile !== undefined) throw conflict('--payload', 'belongs to --handler');
    return execSpec(words, flags, flags.stdin === true ? await readStdin(session.io) : undefined);
  }
  if (words.length > 0) throw conflict('--handler', 'takes no command; give its input with --payload');
  refuseExecFlags(flags, '--handler');
  if (payload !== undefined && payloadFile !== undefined)
    throw conflict('--payload-file', 'and --payload exclude each other');
  const bytes =
    payloadFile === undefined
      ? Buffer.from(payload ?? '')
      : payloadFile === '-'
        ? await readStdin(session.io)
        : readFlagFile('--payload-file', payloadFile);
  return { ...jobOptions(flags), handler: { handler, payload: bytes, ...handlerSecrets(flags) } };
}

function conflict(option: string, what: string): UsageError {
  return new UsageError({ code: 'invalidCombination', option }, `${option} ${what}; see synod submit --help`);
}

async function submitOne(session: CliSession, spec: JobSpec, flags: SubmitFlags): Promise<void> {
  const { jobId } = await session.client.submit(spec, keyOptions(flags));
  await session.show({ jobId }, () => `${jobId}\n`);
  if (flags.wait !== true) return;
  session.exitStatus = tellEnd(session, await jobEnd(session, jobId, session.client.wait(jobId)));
}
