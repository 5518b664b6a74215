import type { JobSpec, PlannedJob } from '@synod/client';
import { UsageError } from '@synod/config';
import type { UsageCommand } from '@synod/config';
import { placesOf, type ParameterFlags } from '@synod/job-file';
import { EXIT } from '../../errors/failure.js';
import { noteSentFiles } from '../../files/sent-file-notices.js';
import { withExamples } from '../../flags/flags.js';
import { jobNotices } from '../../job-options/flag-notices.js';
import { addHttpFlags } from '../../job-options/http-options.js';
import { addJobFlags } from '../../job-options/job-options.js';
import { parameterFlag } from '../../job-options/parameter-flag.js';
import { addSecretFlags } from '../../job-options/secret-options.js';
import { addUniqueFlags } from '../../job-options/unique-options.js';
import type { CliSession } from '../../session/session.js';
import { refuseUnknownWorkdays } from '../../validation/unknown-workdays.js';
import { readValidJobFiles } from '../../validation/valid-job-files.js';
import { placed } from '../submit/submit-files.js';
import { filesOf, specOf } from '../submit/submit.js';
import type { SubmitFlags } from '../submit/submit.js';

const COLUMNS = [
  { title: 'job', value: ({ index, step }: PlannedJob) => step || String(index + 1) },
  { title: 'runs', value: ({ runs }: PlannedJob) => String(runs ?? '?'), align: 'right' as const },
  { title: 'workers', value: ({ workers }: PlannedJob) => (workers ? `${workers.fitting} of ${workers.online}` : '-') },
  { title: 'outcome', value: ({ outcome, message }: PlannedJob) => `${outcome}: ${message}` },
];

export function addPlanCommand(root: UsageCommand, session: CliSession): void {
  const command = root
    .command('plan')
    .summary('preview a submission without submitting it (dry run)')
    .description(
      'Validates jobs as synod submit does. For each job or step, shows how many times it would run, how many ' +
        'workers fit, and whether it would start, wait or be refused. Each is evaluated on its own, ignoring the ' +
        'others, but all are refused if there is no room for them together. Exits with 1 if any would be refused.',
    )
    .usage('[options] -- <command> [arguments…]  |  --http <url>  |  --handler <name>  |  <file>.yaml…')
    .argument('[command...]', 'the command and its arguments, after --')
    .option('--handler <name>', 'run this handler of an SDK worker instead of a command')
    .option('-f, --file <file>', 'a job file whose name does not end in .yaml, .yml or .json; - reads standard input');
  command.addOption(parameterFlag('the job file'));
  addJobFlags(addHttpFlags(command));
  addUniqueFlags(command);
  addSecretFlags(command, session.io.env);
  withExamples(command, [
    ['synod plan --resource gpu=1 --array 100 -- ./train.sh', 'show how many array tasks would start at once'],
  ]);
  command.action(async (words: string[], flags: SubmitFlags) => {
    const files = filesOf(session, words, flags);
    if (files !== undefined && Object.keys(flags).some((flag) => flag !== 'file' && flag !== 'param')) {
      throw new UsageError(
        { code: 'invalidCombination', option: '--file' },
        'a file says everything about its jobs: leave out the other flags',
      );
    }
    const planned =
      files === undefined
        ? await planOne(session, await specOf(session, words, flags))
        : await planFiles(session, files, flags);
    await session.showList(planned, COLUMNS, 'no job would be submitted');
    if (planned.some(({ outcome }) => outcome === 'refused')) session.exitStatus = EXIT.failure;
  });
}

async function planOne(session: CliSession, spec: JobSpec): Promise<readonly PlannedJob[]> {
  for (const notice of jobNotices(spec)) session.note(notice);
  await noteSentFiles(session, spec);
  return session.client.plan([spec]);
}

async function planFiles(
  session: CliSession,
  names: readonly string[],
  flags: ParameterFlags,
): Promise<readonly PlannedJob[]> {
  const files = await readValidJobFiles(session, names, flags);
  await refuseUnknownWorkdays(session.client, files);
  for (const { queues, limits, schedules, workdays } of files) {
    for (const { name } of workdays) session.note(`workdays ${name} would be set`);
    for (const { queue } of queues) session.note(`queue ${queue} would be set; this plan goes by what it is now`);
    for (const { name } of limits) session.note(`limit ${name} would be set; this plan goes by what it is now`);
    for (const { scheduleId } of schedules) session.note(`schedule ${scheduleId} would be set`);
  }
  const jobs = files.flatMap((file) => file.jobs);
  return jobs.length === 0 ? [] : placed(session.client.plan(jobs), placesOf(files));
}
