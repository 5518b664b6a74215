import type { Job, JobSpec, RetryOptions, RetryResult } from '@synod/client';
import { UsageError } from '@synod/config';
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
import { CliError, EXIT } from '../../errors/failure.js';
import { uploadBundles } from '../../files/upload.js';
import { nameOfFile, sourceText } from '../../io/text-file.js';
import { readJobFiles } from '../../job-file/read-job-files.js';
import { refuseUnknownValues } from '../../job-options/parameter-flag.js';
import type { CliSession } from '../../session/session.js';
import { placed } from '../submit/submit-files.js';

export interface CorrectionFlags extends ParameterFlags {
  readonly file?: string | undefined;
}

interface Definition {
  readonly spec: JobSpec;
  readonly place: FilePlace;
  readonly scheduleId?: string;
}

export function checkCorrectionFlags({ file, param }: CorrectionFlags): void {
  if (file !== undefined || param === undefined) return;
  const message = '--param needs --file: a retry keeps the values of its run';
  throw new UsageError({ code: 'invalidCombination', option: '--param' }, message);
}

/** Retries `target`, which is `run` or one of its steps, with the run's corrected definition from a job file. */
export async function retryWithFile(
  session: CliSession,
  run: Job,
  target: string,
  flags: CorrectionFlags & { readonly file: string },
  options: RetryOptions,
): Promise<RetryResult> {
  const { file } = flags;
  const [parsed] = await readJobFiles(session, [file]);
  const find = run.spec.workflow === undefined && run.parent === undefined ? jobIn : workflowIn;
  const { spec: corrected, place } = find(definitionsIn(parsed as JobFile), nameOfFile(file), run.scheduleId);
  refuseUnknownValues([corrected], flags);
  const spec = withValues(corrected, flags);
  if (!options.dryRun) await uploadBundles(session.client, [spec]);
  return placed(session.client.retry(target, { ...options, spec, file: sourceText(file) }), (field) =>
    String(
      placeInStep(spec, field) ??
        placeOfParameter(spec.params, field) ??
        place.field(plainName(field.replace(/^spec\.?/, ''))),
    ),
  );
}

/** Returns the command that retries a job with a corrected definition. A child job is corrected with its whole run. */
export async function correctionCommand(session: CliSession, job: Job): Promise<string> {
  if (job.parent === undefined) return `synod ${job.parts ? 'workflow' : 'job'} retry ${job.jobId} --file FILE`;
  return correctionCommand(session, await session.client.get(job.parent, { loadResult: false }));
}

/** Tells the user if a retry has kept a definition that its schedule no longer has. */
export async function noteChangedSchedule(session: CliSession, job: Job, result: RetryResult): Promise<void> {
  if (!result.scheduleChanged) return;
  session.note(
    `the schedule has changed since this run, but ${job.jobId} runs as it was defined then; ` +
      `to use the new definition once the run has ended: ${await correctionCommand(session, job)}`,
  );
}

function definitionsIn({ jobs, places, schedules }: JobFile): readonly Definition[] {
  return [
    ...jobs.map((spec, index) => ({ spec, place: places[index] as FilePlace })),
    ...schedules.map(({ spec, place, scheduleId }) => ({
      spec: withParameters(spec.job, spec.params ?? []),
      place,
      scheduleId,
    })),
  ];
}

/** Finds the workflow to retry with: that of the run's schedule, or else the only one in the file. */
function workflowIn(definitions: readonly Definition[], name: string, runScheduleId: string): Definition {
  const workflows = definitions.filter(({ spec }) => spec.workflow !== undefined);
  const found =
    workflows.find(({ scheduleId }) => scheduleId === runScheduleId) ??
    (workflows.length === 1 ? workflows[0] : undefined);
  if (found !== undefined) return found;
  const problem = workflows.length === 0 ? 'has no workflow' : `has ${workflows.length} workflows`;
  throw new CliError('fileMalformed', `${name} ${problem}: give a file with the one workflow to retry`, EXIT.usage);
}

/**
 * Finds the job of the run's schedule, or else a job that is all that the file defines. The job of another schedule is
 * never taken, because the cluster has no steps by which to notice a wrong file.
 */
function jobIn(definitions: readonly Definition[], name: string, runScheduleId: string): Definition {
  if (runScheduleId === '') {
    const message = '--file is only for a workflow or the run of a schedule: use synod submit for a corrected job';
    throw new UsageError({ code: 'invalidCombination', option: '--file' }, message);
  }
  const only = definitions.length === 1 && definitions[0]?.scheduleId === undefined ? definitions[0] : undefined;
  const found = definitions.find(({ scheduleId }) => scheduleId === runScheduleId) ?? only;
  if (found !== undefined) return found;
  const message = `${name} has no schedule ${runScheduleId}: give the file that defines it, or a file with only the corrected job`;
  throw new CliError('fileMalformed', message, EXIT.usage);
}
