import type { JobSpec } from '@synod/client';
import { UsageError, type UsageCommand } from '@synod/config';
import type { ParameterFlags } from '@synod/job-file';
import { noteSentFiles } from '../../files/sent-file-notices.js';
import { uploadBundles } from '../../files/upload.js';
import { withExamples } from '../../flags/flags.js';
import { readStdin } from '../../io/stdin.js';
import { isJobFileName, refuseDataFile } from '../../job-file/data-file.js';
import { refuseFolderAsCommand } from '../../job-file/folder.js';
import { execSpec, refuseExecFlags, takesArguments } from '../../job-options/exec-options.js';
import { jobNotices } from '../../job-options/flag-notices.js';
import { addHttpFlags, httpSpec, type HttpFlags } from '../../job-options/http-options.js';
import { addJobFlags, jobOptions, keyOptions, type JobFlags } from '../../job-options/job-options.js';
import { parameterFlag, refuseUnknownValues } from '../../job-options/parameter-flag.js';
import { addSecretFlags, handlerSecrets } from '../../job-options/secret-options.js';
import { addUniqueFlags } from '../../job-options/unique-options.js';
import { duplicateText } from '../../output/duplicate-text.js';
import type { CliSession } from '../../session/session.js';
import { addPayloadFlags, payloadOf, refusePayload, type PayloadFlags } from '../../values/payload-flags.js';
import { reportOutcomeAndTail } from '../../waiting/outcome.js';
import { jobEnd } from '../../waiting/waiting.js';
import { noteMissingEntrypoint } from './entrypoint-notice.js';
import { submitFiles } from './submit-files.js';

export interface SubmitFlags extends JobFlags, HttpFlags, ParameterFlags, PayloadFlags {
  readonly handler?: string;
  readonly file?: string;
  readonly stdin?: boolean;
  readonly wait?: boolean;
}

const FLAGS_OF_FILES: readonly string[] = ['file', 'param', 'wait', 'idempotencyKey', 'idempotencyKeyLifetime'];

export function addSubmitCommand(root: UsageCommand, session: CliSession): void {
  const command = root
    .command('submit')
    .summary('submit a job, or the jobs in a file, and print the ids')
    .description(
      'Submits a command (after --), an HTTP request (--http), a handler job (--handler), or the jobs in YAML or ' +
        'JSON files (- reads standard input). The queues and schedules in the files are applied first; then ' +
        'either all of their jobs are submitted or none. Prints one job id per line; with --output json, prints ' +
        '{"jobId"}, or {"jobIds"} for files. Once its id is printed, a job is stored durably. With --wait, also ' +
        'waits for the jobs to finish, and exits as synod run does.',
    )
    .usage('[options] -- <command> [arguments…]  |  --http <url>  |  --handler <name>  |  <file>.yaml…')
    .argument('[command...]', 'the command and its arguments, after --')
    .option('--handler <name>', 'run this handler of an SDK worker instead of a command');
  addPayloadFlags(command);
  command
    .option('--stdin', 'read standard input to its end and pass it to the command')
    .option('-f, --file <file>', 'a job file whose name does not end in .yaml, .yml or .json; - reads standard input')
    .addOption(parameterFlag('the job file'))
    .option('--wait', 'wait for the jobs to finish');
  addJobFlags(addHttpFlags(command));
  addUniqueFlags(command);
  addSecretFlags(command, session.io.env);
  withExamples(command, [
    ["synod submit -- sh -c 'echo hello'", 'submit a command and print the job id'],
    [
      'synod submit --queue night --timeout 1h --retries 3 -- ./build.sh',
      'submit a command with a time limit and retries',
    ],
    [
      'synod submit --http https://example.org/hook --body \'{"n": 1}\' --header "Content-Type: application/json"',
      'submit a POST request',
    ],
    [
      'synod submit --handler resize --payload \'{"image": 7}\' --wait',
      'submit a handler job and wait for it to finish',
    ],
    [
      'synod submit jobs.yaml',
      'submit several jobs; jobs.yaml: [{exec: "echo 1"}, {exec: [ls, -l], queue: night, timeout: 30s}, {http: ' +
        '"http://x/y"}]',
    ],
  ]);
  command.action(async (words: string[], flags: SubmitFlags) => {
    const files = filesOf(session, words, flags);
    if (files === undefined) return submitOne(session, await specOf(session, words, flags), flags);
    if (Object.keys(flags).some((flag) => !FLAGS_OF_FILES.includes(flag)))
      throw conflict('--file', 'says everything about its jobs: only --param, --wait and --idempotency-key go with it');
    return submitFiles(session, files, flags);
  });
}

/** Returns the job files named on the command line, or undefined if the arguments are a command to run. */
export function filesOf(
  session: CliSession,
  words: readonly string[],
  flags: SubmitFlags,
): readonly string[] | undefined {
  const { file, handler } = flags;
  if (file === undefined && takesArguments(flags)) return undefined;
  const [first = ''] = words;
  if (file === undefined && handler === undefined && !isJobFileName(first)) {
    refuseDataFile(words);
    refuseFolderAsCommand(session, words);
  }
  if (file === undefined && (handler !== undefined || !isJobFileName(first))) return undefined;
  const stray = words.find((word) => !isJobFileName(word));
  if (stray === undefined) return file === undefined ? words : [file, ...words];
  const what = `${file ?? first} is a file of jobs, and ${stray} is none`;
  throw new UsageError({ code: 'invalidCombination', option: stray }, `${what}: submit files and commands apart`);
}

export async function specOf(session: CliSession, words: readonly string[], flags: SubmitFlags): Promise<JobSpec> {
  const { handler } = flags;
  refuseUnknownValues([], flags);
  if (flags.http !== undefined && handler !== undefined) throw conflict('--http', 'and --handler exclude each other');
  const request = await httpSpec(session, words, flags);
  if (handler === undefined) {
    refusePayload(flags);
    return request ?? execSpec(words, flags, flags.stdin === true ? await readStdin(session.io) : undefined);
  }
  if (words.length > 0) throw conflict('--handler', 'takes no command; give its input with --payload');
  refuseExecFlags(flags, '--handler');
  const payload = (await payloadOf(session.io, flags)) ?? Buffer.alloc(0);
  return { ...jobOptions(flags), handler: { handler, payload, ...handlerSecrets(flags) } };
}

function conflict(option: string, what: string): UsageError {
  return new UsageError({ code: 'invalidCombination', option }, `${option} ${what}; see synod submit --help-all`);
}

async function submitOne(session: CliSession, spec: JobSpec, flags: SubmitFlags): Promise<void> {
  for (const notice of jobNotices(spec)) session.note(notice);
  await noteSentFiles(session, spec);
  await uploadBundles(session.client, [spec]);
  const { jobId, duplicate } = await session.client.submit(spec, keyOptions(flags));
  if (duplicate) session.note(await duplicateText(session.client, jobId, spec));
  await session.show({ jobId, ...(duplicate && { duplicate }) }, () => `${jobId}\n`);
  await noteMissingEntrypoint(session, [spec], [jobId]);
  if (flags.wait !== true) return;
  session.exitStatus = await reportOutcomeAndTail(
    session,
    await jobEnd(session, jobId, session.client.wait(jobId, { loadResult: false })),
  );
}
