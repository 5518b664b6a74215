import type { Job, RetryOptions, RetryResult } from '@synod/client';
import { option, UsageError, type UsageCommand } from '@synod/config';
import { anyDelay } from '@synod/job-file';
import { PRIORITY_MAX } from '@synod/wire';
import { CliError } from '../../errors/failure.js';
import { checked, withExamples } from '../../flags/flags.js';
import { keyWithoutPlaceholder } from '../../flags/key-flags.js';
import { duplicateText } from '../../output/duplicate-text.js';
import { explanationText } from '../../output/explanation-text.js';
import { parameterFlag } from '../../job-options/parameter-flag.js';
import { checkCorrectionFlags, correctionCommand, noteChangedSchedule, retryWithFile } from './corrected-retry.js';
import type { CorrectionFlags } from './corrected-retry.js';
import { noteOutdatedRun } from './outdated-notice.js';
import { findUsedDayOf, noteUsedDays } from './rerun-notice.js';
import { turnNotice } from '../schedules/turn-notice.js';
import { abandonedText, retryNotices } from '../../output/retry-notices.js';
import type { CliSession } from '../../session/session.js';
import { noteWarnings } from '../../session/warnings.js';
import { addPayloadFlags, payloadOf, type PayloadFlags } from '../../values/payload-flags.js';

const priority = option.integer({ summary: '', min: -PRIORITY_MAX, max: PRIORITY_MAX, unit: 'higher is sooner' });

const revision = option.integer({ summary: '', min: 1, max: Number.MAX_SAFE_INTEGER, unit: 'as job show has it' });
const IF_REVISION = [
  '--if-revision <number>',
  'fail and change nothing unless the job is still at this revision (see job show)',
  checked('--if-revision', revision),
] as const;

/** Adds `job retry`, `job resubmit`, `job change` and `job explain`. */
export function addJobChangeCommands(job: UsageCommand, session: CliSession): void {
  addRetry(job, session);
  addResubmit(job, session);
  addChange(job, session);
  addExplain(job, session);
}

interface RetryFlags {
  readonly ifRevision?: number;
  readonly from?: string;
  readonly fresh?: boolean;
  readonly dryRun?: boolean;
  readonly force?: boolean;
}

function addRetry(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('retry')
    .summary('retry a finished job, or start a waiting job now')
    .description(
      'Runs a job again under the same id; attempt numbers continue. A job that is waiting for its start time or ' +
        'its next retry becomes ready at once. A finished run of a schedule waits for its turn, even if you retry it ' +
        'again. A run that is waiting for its first turn starts beside the others. Of a workflow, an array or a step ' +
        'with items, only what did not succeed runs again, unless everything succeeded. A handler resumes after ' +
        'its recorded durable steps, unless the job had succeeded.',
    )
    .argument('<id>', 'id of the job')
    .option('--from <name>', 'run this durable step or wait and all later ones again, with new keys')
    .option('--fresh', 'run all durable steps again, with new keys')
    .option('--file <file>', "take the corrected job of a schedule's run from this job file; - reads stdin")
    .addOption(parameterFlag('the file of --file'))
    .option('--dry-run', 'print what a finished job would keep and what would run again, and change nothing')
    .option('--force', 'retry a called job even if its caller has gone on without it')
    .option(...IF_REVISION);
  withExamples(command, [
    ['synod job retry ID && synod job logs ID --follow', 'retry a job and follow its output'],
    ['synod job retry ID --file backup.yaml', 'retry the run of a schedule after correcting its script'],
    ['synod job retry ID --from ship --dry-run', 'see which durable steps would run again'],
  ]);
  command.action(async (jobId: string, { force, file, param, ...given }: RetryFlags & CorrectionFlags) => {
    const correction = { file, ...(param && { param }) };
    checkCorrectionFlags(correction);
    checkRetryFlags(given);
    const before = await session.client.get(jobId, { loadResult: false });
    if (file !== undefined) await refuseIfInWorkflow(session, before);
    const flags = retryOptions(before, given);
    if (!force && !given.dryRun) await refuseIfAbandoned(session, before, flags);
    const { parent, spec } = before;
    const usedDays = await findUsedDayOf(session, before);
    const result =
      file === undefined
        ? await retryUnchanged(session, jobId, before, flags)
        : await retryWithFile(session, before, jobId, { ...correction, file }, flags);
    for (const notice of retryNotices(jobId, result)) session.note(notice);
    await noteChangedSchedule(session, before, result);
    noteUsedDays(session, usedDays);
    if (given.dryRun) {
      return session.show(
        { jobId, retried: false, ...result },
        () => `job ${jobId} would run again; nothing was changed\n`,
      );
    }
    if (spec.broadcast === true && parent === undefined && before.finishedAtMs !== undefined) {
      session.note(`a retry goes to the same workers; to reach those that match now, use: synod job resubmit ${jobId}`);
    }
    await noteOutdatedRun(session, before);
    const waits = await turnNotice(session, before);
    if (before.waitReason === 'overlap' && waits === undefined) {
      session.note(`job ${jobId} starts beside the other runs of its schedule`);
    }
    if (before.waitReason === 'caller') session.note(`job ${jobId} starts before its caller, which still waits`);
    const { journal, abandonedBy } = result;
    await session.show(
      { jobId, ...(journal && { journal }), ...(abandonedBy && { abandonedBy }) },
      () => waits ?? `job ${jobId} is ready to run\n`,
    );
  });
}

/** Retries a job with the definition that it has. Of a step with items or inner steps, only the unsuccessful ones run again. */
function retryUnchanged(
  session: CliSession,
  jobId: string,
  { parent, spec }: Job,
  options: RetryOptions,
): Promise<RetryResult> {
  const failedItemsOnly =
    parent !== undefined && ((spec.array ?? spec.workflow) !== undefined || spec.broadcast === true);
  return session.client.retry(jobId, { ...options, failedItemsOnly });
}

/** The notices about a corrected workflow advise `--from STEP`, which means something else to `job retry`. */
async function refuseIfInWorkflow(session: CliSession, job: Job): Promise<void> {
  if (job.spec.workflow === undefined && job.parent === undefined) return;
  const message = `a workflow or a child job is corrected with another command: ${await correctionCommand(session, job)}`;
  throw new UsageError({ code: 'invalidCombination', option: '--file' }, message);
}

function checkRetryFlags({ from, fresh }: RetryFlags): void {
  if (from === '') {
    const message = '--from is empty: name a durable step, or leave it out';
    throw new UsageError({ code: 'invalidValue', option: '--from' }, message);
  }
  if (from !== undefined && fresh) {
    const message = '--from keeps the earlier steps and --fresh keeps none: give only one of them';
    throw new UsageError({ code: 'invalidCombination', option: '--fresh' }, message);
  }
}

/** Stops the retry of a called job whose caller has gone on, because the caller may have compensated for its failure. */
async function refuseIfAbandoned({ client }: CliSession, job: Job, options: RetryOptions): Promise<void> {
  if (job.calledBy === undefined || job.finishedAtMs === undefined) return;
  const { abandonedBy } = await client.retry(job.jobId, { ...options, dryRun: true });
  if (abandonedBy === undefined) return;
  throw new CliError('callerWentOn', `${abandonedText(job.jobId, abandonedBy)}; to retry only this job, add --force`);
}

function retryOptions(job: Job, { from, ...flags }: RetryFlags): RetryOptions {
  // Without the revision, a resent request could find that the job has succeeded meanwhile, and repeat all its steps.
  const needsRevision = job.journal !== undefined && job.finishedAtMs !== undefined;
  return {
    ...(needsRevision && { ifRevision: job.revision }),
    ...flags,
    ...(from !== undefined && { fromEntry: from }),
  };
}

function addResubmit(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('resubmit')
    .summary('submit a copy of a job and print the new id')
    .argument('<id>', 'id of the job to copy; it may have finished long ago')
    .option(
      '--idempotency-key <key>',
      'repeating the command with the same key returns the same job',
      keyWithoutPlaceholder('--idempotency-key'),
    );
  withExamples(command, [['synod job resubmit ID', 'the original job and its output are unchanged']]);
  command.action(async (likeId: string, flags: { readonly idempotencyKey?: string }) => {
    const original = await session.client.get(likeId, { loadResult: false });
    const usedDays = await findUsedDayOf(session, original);
    const { jobId, duplicate, warnings } = await session.client.resubmit(likeId, flags);
    noteWarnings(session, { warnings });
    noteUsedDays(session, usedDays);
    if (duplicate) session.note(await duplicateText(session.client, jobId, original.spec));
    await session.show({ jobId, ...(duplicate && { duplicate }), ...(warnings && { warnings }) }, () => `${jobId}\n`);
  });
}

interface ChangeFlags extends PayloadFlags {
  readonly fresh?: boolean;
  readonly priority?: number;
  readonly queue?: string;
  readonly delay?: number;
  readonly releaseKey?: boolean;
  readonly clearOutput?: boolean;
  readonly ifRevision?: number;
}

function addChange(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('change')
    .summary('change the priority, queue, delay or payload of a job')
    .description(
      'Changes the priority or queue of a job that no worker has. For a workflow or array, the change applies to ' +
        'the steps or array tasks that have not started. A step keeps a priority or queue of its own. A delay can be set ' +
        'only for a job that is waiting or ready. A finished handler job can get a new payload too, for its next retry.',
    )
    .argument('<id>', 'id of the job')
    .option('--priority <number>', 'new priority; higher starts first', checked('--priority', priority))
    .option('--queue <name>', 'move the job to this queue')
    .option('--delay <duration>', 'start the job this long from now; 0s ends its wait', checked('--delay', anyDelay))
    .option('--release-key', 'give up the unique key of an unfinished job, so that the next submission adds a job')
    .option('--clear-output', "remove the output of the job's finished attempts")
    .option(...IF_REVISION);
  addPayloadFlags(command);
  command.option('--fresh', 'with a new payload: empty the journal, so that all durable steps run again');
  withExamples(command, [
    ['synod job change ID --priority 100', 'move the job ahead in its queue'],
    [`synod job change ID --payload '{"to": "ann@example.com"}'`, "correct a handler's input"],
  ]);
  command.action(async (jobId: string, all: ChangeFlags) => {
    const { delay, payload: _text, payloadFile: _file, ...given } = all;
    const payload = await payloadOf(session.io, all);
    const flags = { ...given, ...(delay === undefined ? {} : { delayMs: delay }) };
    if ((flags.priority ?? flags.queue ?? delay ?? payload ?? flags.releaseKey ?? flags.clearOutput) === undefined) {
      throw new UsageError({ code: 'missingValue' }, 'say what to change: --priority, --queue, --delay or --payload');
    }
    await session.client.change(jobId, { ...flags, ...(payload && { payload }) });
    const { ifRevision: _, ...changes } = flags;
    await session.show({ jobId, ...changes }, () => `job ${jobId} is changed\n`);
  });
}

function addExplain(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('explain')
    .summary('show why a job is pending and what would start it')
    .argument('<id>', 'id of the job');
  withExamples(command, [
    ['synod job explain ID', 'show the queue position, the pending reasons and a remedy for each'],
  ]);
  command.action(async (jobId: string) => {
    const found = await session.client.explain(jobId);
    await session.show({ jobId, ...found }, explanationText);
  });
}
