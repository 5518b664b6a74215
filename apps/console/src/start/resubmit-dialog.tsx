import { useState } from 'preact/hooks';
import { path } from '../api/paths.js';
import { change } from '../api/requests.js';
import type { Job, JobSpec, Schedule } from '../api/types.js';
import { Dialog } from '../components/dialog.js';
import { Field } from '../components/fields.js';
import { hasSecretValues, inputOf, withInput } from '../job/job-input.js';
import { isJson } from '../job/json-text.js';
import { useLive } from '../live/use-live.js';
import { navigate } from '../shell/router.js';
import { decoded } from '../text/format.js';
import { ParameterFields, useParameters, type ParameterForm } from './parameter-fields.js';
import { triggerSchedule } from './trigger-schedule.js';

// Only an exact copy keeps a job's secret values and the files that somebody else uploaded. A copy with another input
// is an ordinary submission or trigger, so it can do nothing that its submitter couldn't do otherwise.

interface Props {
  readonly job: Job;
  readonly spec: JobSpec;
}

interface Submitted {
  readonly jobId: string;
  readonly duplicate?: boolean;
}

export function ResubmitDialog(props: Props) {
  return props.job.scheduleId && props.spec.params.length > 0 ? <ResubmitRun {...props} /> : <ResubmitJob {...props} />;
}

/** Other values go through the run's schedule, because only the schedule knows which values are allowed. */
function ResubmitRun({ job, spec }: Props) {
  const { scheduleId, date } = job;
  const schedule = useLive<Schedule>(path`/v1/schedules/${scheduleId}`, [], { idleMs: Infinity });
  const parameters = useParameters(schedule.data?.spec?.params, spec.paramValues);
  const isChanged = hasChanges(parameters, spec);
  const run = async () =>
    show(
      isChanged ? { jobId: await triggerSchedule(scheduleId, { params: parameters.values, date }) } : await copy(job),
    );
  return (
    <Dialog title="Resubmit this run" confirm={isChanged ? 'Submit with changes' : 'Submit a copy'} run={run}>
      <p>A new run{date && ` for ${date}`} starts. This one stays as it is.</p>
      <ParameterFields form={parameters} />
      {isChanged && (
        <p class="note idle">
          With other values, the run uses the current definition of {scheduleId}, and its nominal time is now. To keep
          the nominal time, backfill it.
        </p>
      )}
      {schedule.error && <p class="note warn">The parameters can’t be changed. {schedule.error}</p>}
    </Dialog>
  );
}

function ResubmitJob({ job, spec }: Props) {
  const parameters = useParameters(spec.params.map((it) => ({ ...it, default: spec.paramValues[it.name] ?? '' })));
  const input = editableInput(spec);
  const [text, setText] = useState(input?.text ?? '');
  const isTextChanged = input !== undefined && text !== input.text;
  const isChanged = isTextChanged || hasChanges(parameters, spec);
  const run = async () => {
    if (!isChanged) return show(await copy(job));
    const edited = isTextChanged ? withInput(spec, text) : spec;
    const { delayMs: _delay, runAtMs: _runAt, expiresAtMs: _expiresAt, ...immediate } = edited;
    return show(await change<Submitted>('POST', '/v1/jobs', { ...immediate, paramValues: parameters.values }));
  };
  return (
    <Dialog title="Resubmit this job" confirm={isChanged ? 'Submit with changes' : 'Submit a copy'} run={run}>
      <p>A new job like this one starts at once. This one stays as it is.</p>
      {hasSecretValues(spec) ? (
        <p class="note idle">
          Only an exact copy keeps this job’s secret values. To change its input, submit its job file with the secrets
          filled in.
        </p>
      ) : (
        <div class="stack resubmit">
          <ParameterFields form={parameters} />
          {input && <Field label={input.label} type="lines" value={text} set={setText} />}
          {input && isJson(input.text) && !isJson(text) && <p class="note warn">This is no longer valid JSON.</p>}
          {isChanged && job.scheduleId && (
            <p class="note idle">
              The changed job is not a run of {job.scheduleId}, so it gets no date and no nominal time.
            </p>
          )}
        </div>
      )}
    </Dialog>
  );
}

/** The input that a text field can edit: a handler's payload, or another input that is in use. Never binary data. */
function editableInput(spec: JobSpec): { label: string; text: string } | undefined {
  const input = inputOf(spec);
  if (input === undefined || (input.base64 === '' && !spec.handler)) return undefined;
  const text = decoded(input.base64);
  return typeof text === 'string' ? { label: input.label, text } : undefined;
}

function hasChanges({ params, values }: ParameterForm, { paramValues }: JobSpec): boolean {
  return params.some((it) => values[it.name] !== (paramValues[it.name] ?? it.default));
}

function copy({ jobId }: Job): Promise<Submitted> {
  return change('POST', path`/v1/jobs/${jobId}:resubmit`, {});
}

function show({ jobId, duplicate }: Submitted): string {
  navigate(path`/jobs/${jobId}`);
  return duplicate ? 'No job was added, because this pending job has the same unique key.' : 'This is the new job.';
}
