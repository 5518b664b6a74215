import type { JobSpec, RetryResult } from '@synod/client';
import { UsageError, type UsageCommand } from '@synod/config';
import {
  placeInStep,
  placeOfParameter,
  plainName,
  withParameters,
  withValues,
  type FilePlace,
  type JobFile,
  type ParameterFlags,
} from '@synod/job-file';
import { CliError, EXIT } from '../errors/failure.js';
import { uploadBundles } from '../files/upload.js';
import { withExamples, words } from '../flags/flags.js';
import { nameOfFile, sourceText } from '../io/text-file.js';
import { readJobFiles } from '../job-file/read-job-files.js';
import { parameterFlag, refuseUnknownValues } from '../job-options/parameter-flag.js';
import { retryNotices } from '../output/retry-notices.js';
import type { CliSession } from '../session/session.js';
import { findUsedDayOf, noteUsedDays } from './rerun-notice.js';
import { turnNotice } from './turn-notice.js';
import { placed } from './submit-files.js';

interface RetryFlags extends ParameterFlags {
  readonly from?: readonly string[];
  readonly file?: string;
  readonly keepResults?: boolean;
  readonly dryRun?: boolean;
}

export function addWorkflowRetry(workflow: UsageCommand, session: CliSession): void {
  const command = workflow
    .command('retry')
    .summary('retry the steps or array tasks that did not succeed')
    .description(
      'Retries the steps of a workflow that did not succeed, and all steps downstream of them. Of a step with ' +
        'forEach or array, and of an array, it retries only the items that did not succeed. The workflow or array ' +
        'must have finished; it may have succeeded with failures that allowFailure permits. ' +
        'The results of the other steps and all earlier attempts are kept. With --file, ' +
        'the conditions, lists and approvals that the change affects are decided again.',
    )
    .argument('<id>', 'id of the workflow or array')
    .option(
      '--from <step>',
      'instead, rerun this step with all its items, and all steps downstream of it; repeatable',
      words,
    )
    .option('--file <file>', 'take the corrected workflow from this job file; - reads stdin')
    .addOption(parameterFlag('the file of --file'))
    .option('--keep-results', 'keep steps and items that succeeded, even if they used a parameter that changes')
    .option('--dry-run', 'print which steps would run again, and change nothing');
  withExamples(command, [
    ['synod workflow retry ID --from load', 'rerun from the step load, without repeating the steps before it'],
    ['synod workflow retry ID --file etl.yaml', 'retry after correcting a step in etl.yaml'],
    ['synod workflow retry ID --file etl.yaml --param target=live --dry-run', 'see what another value would rerun'],
  ]);
  command.action(async (jobId: string, flags: RetryFlags) => {
    const { file, keepResults = false, dryRun = false } = flags;
    const [from, ...alsoFrom] = flags.from ?? [];
    if (flags.from?.length === 0) {
      throw new UsageError({ code: 'invalidValue', option: '--from' }, '--from is empty: name a step, or leave it out');
    }
    if (file === undefined && flags.param !== undefined) {
      const message = '--param needs --file: a retry keeps the values of its run';
      throw new UsageError({ code: 'invalidCombination', option: '--param' }, message);
    }
    const before = await session.client.get(jobId, { loadResult: false });
    const { state, revision, scheduleId } = before;
    const hasAllowedFailures = before.parts?.allowedFailures !== undefined;
    if (from === undefined && state === 'succeeded' && !hasAllowedFailures) {
      return session.show(
        { jobId, retried: false },
        () => `job ${jobId} has succeeded: nothing runs again without --from\n`,
      );
    }
    const target = from === undefined ? jobId : `${jobId}.${from}`;
    const unsuccessful = { ifRevision: revision, ...(hasAllowedFailures && { failedItemsOnly: true }) };
    const options = { ...(from === undefined ? unsuccessful : { alsoFrom }), keepResults, dryRun };
    const usedDays = await findUsedDayOf(session, before);
    let result: RetryResult;
    if (file === undefined) result = await session.client.retry(target, options);
    else {
      const [parsed] = await readJobFiles(session, [file]);
      const { spec: corrected, place } = workflowIn(parsed as JobFile, nameOfFile(file), scheduleId);
      refuseUnknownValues([corrected], flags);
      const spec = withValues(corrected, flags);
      if (!dryRun) await uploadBundles(session.client, [spec]);
      result = await placed(session.client.retry(target, { ...options, spec, file: sourceText(file) }), (field) =>
        String(
          placeInStep(spec, field) ??
            placeOfParameter(spec.params, field) ??
            place.field(plainName(field.replace(/^spec\.?/, ''))),
        ),
      );
    }
    for (const notice of retryNotices(jobId, result)) session.note(notice);
    noteUsedDays(session, usedDays);
    const outcome = dryRun ? 'would run again; nothing was changed' : 'runs again';
    const waits = dryRun ? undefined : await turnNotice(session, before);
    await session.show({ jobId, retried: !dryRun, ...result }, () => waits ?? `job ${jobId} ${outcome}\n`);
  });
}

/** Finds the workflow to retry with: that of the run's schedule, or else the only one in the file. */
function workflowIn(file: JobFile, name: string, runScheduleId: string): { spec: JobSpec; place: FilePlace } {
  const workflows = [
    ...file.jobs.map((spec, index) => ({ spec, place: file.places[index] as FilePlace, scheduleId: undefined })),
    ...file.schedules.map(({ spec, place, scheduleId }) => ({
      spec: withParameters(spec.job, spec.params ?? []),
      place,
      scheduleId,
    })),
  ].filter(({ spec }) => spec.workflow !== undefined);
  const found =
    workflows.find(({ scheduleId }) => scheduleId === runScheduleId) ??
    (workflows.length === 1 ? workflows[0] : undefined);
  if (found !== undefined) return found;
  const problem = workflows.length === 0 ? 'has no workflow' : `has ${workflows.length} workflows`;
  throw new CliError('fileMalformed', `${name} ${problem}: give a file with the one workflow to retry`, EXIT.usage);
}
