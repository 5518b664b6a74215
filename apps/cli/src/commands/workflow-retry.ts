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
import { withExamples } from '../flags/flags.js';
import { nameOfFile, sourceText } from '../io/text-file.js';
import { readJobFiles } from '../job-file/read-job-files.js';
import { parameterFlag, refuseUnknownValues } from '../job-options/parameter-flag.js';
import type { CliSession } from '../session/session.js';
import { placed } from './submit-files.js';

interface RetryFlags extends ParameterFlags {
  readonly from?: string;
  readonly file?: string;
}

export function addWorkflowRetry(workflow: UsageCommand, session: CliSession): void {
  const command = workflow
    .command('retry')
    .summary('retry the steps or array tasks that did not succeed')
    .description(
      'Retries the steps of a workflow that did not succeed, and all steps downstream of them. Of a step with ' +
        'forEach or array, and of an array, it retries only the items that did not succeed. The workflow or array ' +
        'must have finished. The results of the other steps and all earlier attempts are kept.',
    )
    .argument('<id>', 'id of the workflow or array')
    .option('--from <step>', 'instead, rerun this step with all its items, and all steps downstream of it')
    .option('--file <file>', 'take the corrected workflow from this job file; - reads stdin')
    .addOption(parameterFlag('the file of --file'));
  withExamples(command, [
    ['synod workflow retry ID --from load', 'rerun from the step load, without repeating the steps before it'],
    ['synod workflow retry ID --file etl.yaml', 'retry after correcting a step in etl.yaml'],
  ]);
  command.action(async (jobId: string, flags: RetryFlags) => {
    const { from, file } = flags;
    if (file === undefined && flags.param !== undefined) {
      const message = '--param needs --file: a retry keeps the values of its run';
      throw new UsageError({ code: 'invalidCombination', option: '--param' }, message);
    }
    const { state, revision, scheduleId } = await session.client.get(jobId);
    if (from === undefined && state === 'succeeded') {
      return session.show(
        { jobId, retried: false },
        () => `job ${jobId} has succeeded: nothing runs again without --from\n`,
      );
    }
    const target = from === undefined ? jobId : `${jobId}.${from}`;
    const options = from === undefined ? { ifRevision: revision } : {};
    let result: RetryResult;
    if (file === undefined) result = await session.client.retry(target, options);
    else {
      const [parsed] = await readJobFiles(session, [file]);
      const { spec: corrected, place } = workflowIn(parsed as JobFile, nameOfFile(file), scheduleId);
      refuseUnknownValues([corrected], flags);
      const spec = withValues(corrected, flags);
      await uploadBundles(session.client, [spec]);
      result = await placed(session.client.retry(target, { ...options, spec, file: sourceText(file) }), (field) =>
        String(
          placeInStep(spec, field) ??
            placeOfParameter(spec.params, field) ??
            place.field(plainName(field.replace(/^spec\.?/, ''))),
        ),
      );
    }
    for (const notice of retryNotices(jobId, result)) session.note(notice);
    await session.show({ jobId, retried: true, ...result }, () => `job ${jobId} runs again\n`);
  });
}

/** Returns what a user should know about the definition with which a job runs again. */
export function retryNotices(jobId: string, { scheduleChanged, correction }: RetryResult): readonly string[] {
  if (scheduleChanged) {
    return [
      `the schedule has changed since this run, but ${jobId} runs as it was defined then; ` +
        'to correct a workflow, use: synod workflow retry ID --file FILE',
    ];
  }
  if (correction === undefined) return [];
  const { retriedSteps, keptSteps } = correction;
  const notices = [`corrected steps that run again: ${retriedSteps.join(', ') || 'none'}`];
  if (keptSteps.length > 0) {
    notices.push(`corrected steps that don't run again: ${keptSteps.join(', ')}; to rerun one, use --from STEP`);
  }
  return notices;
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
