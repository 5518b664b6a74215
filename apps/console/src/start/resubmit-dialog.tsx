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
import { ParameterFields, useParameters, type ParameterForm, type Values } from './parameter-fields.js';

// Only a copy keeps a job's secret values and the files that somebody else uploaded. The copy of a schedule's run may get
// other parameters, as a trigger may. Any other change is an ordinary submission.

interface Props {
  readonly job: Job;
  readonly spec: JobSpec;
}

interface Submitted {
  readonly jobId: string;
  readonly duplicate?: boolean;
  readonly warnings?: readonly string[];
}

export function ResubmitDialog(props: Props) {
  return props.job.scheduleId && props.spec.params.length > 0 ? <ResubmitRun {...props} /> : <ResubmitJob {...props} />;
}

/** Only the run's schedule knows which values are allowed. The copy keeps the run's definition, date and nominal time. */
function ResubmitRun({ job, spec }: Props) {
  const { scheduleId, date } = job;
  const schedule = useLive<Schedule>(path`/v1/schedules/${scheduleId}`, [], { idleMs: Infinity });
  const declared = schedule.data?.spec?.params.filter(({ name }) => Object.hasOwn(spec.paramValues, name));
  const parameters = useParameters(declared, spec.paramValues);
  const params = changedValues(parameters, spec);
  const isChanged = Object.keys(params).length > 0;
  const run = async () => show(await copy(job, params));
  return (
    <Dialog title="Resubmit this run" confirm={isChanged ? 'Submit with changes' : 'Submit a copy'} run={run}>
      <p>A new run{date && ` for ${date}`} starts. This one stays as it is.</p>
      <ParameterFields form={parameters} />
      {schedule.error && <p class="note warn">The parameters can’t be changed. {schedule.error}</p>}
    </Dialog>
  );
}

function ResubmitJob({ job, spec }: Props) {
  const parameters = useParameters(spec.params.map((it) => ({ ...it, default: spec.paramValues[it.name] ?? '' })));
  const input = editableInput(spec);
  const [text, setText] = useState(input?.text ?? '');
  const isTextChanged = input !== undefined && text !== input.text;
  const isChanged = isTextChanged || Object.keys(changedValues(parameters, spec)).length > 0;
  const run = async () => {
    if (!isChanged) return show(await copy(job));
    const edited = isTextChanged ? withInput(spec, text) : spec;
    const { delayMs: _delay, runAtMs: _runAt, expiresAtMs: _expiresAt, ...immediate } = edited;
    return show(await change<Submitted>('POST', '/v1/jobs', { ...immediate, paramValues: parameters.values }));
  };
  return (
    <Dialog title="Resubmit this job" confirm={isChanged ? 'Submit with changes' : 'Submit a copy'} run={run}>
      <p>A new job like this one starts at once. This one stays as it is.</p>
      {job.journal?.restarts && (
        <p class="note warn">
          This job has restarted, and shows the payload of its last round. An unchanged copy repeats all rounds from the
          submitted payload.
        </p>
      )}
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
          {isChanged && (job.scheduleId || job.date) && (
            <p class="note idle">The changed job belongs to no schedule, so it gets no date and no nominal time.</p>
          )}
        </div>
      )}
    </Dialog>
  );
}

/** The input that a text field can edit: a handler's payload, or another input that is in use. Never binary or stored data. */
function editableInput(spec: JobSpec): { label: string; text: string } | undefined {
  const input = inputOf(spec);
  if (input === undefined || spec.handler?.payloadRef || (input.base64 === '' && !spec.handler)) return undefined;
  const text = decoded(input.base64);
  return typeof text === 'string' ? { label: input.label, text } : undefined;
}

function changedValues({ values }: ParameterForm, { paramValues }: JobSpec): Values {
  return Object.fromEntries(Object.entries(values).filter(([name, value]) => value !== (paramValues[name] ?? '')));
}

function copy({ jobId }: Job, params: Values = {}): Promise<Submitted> {
  return change('POST', path`/v1/jobs/${jobId}:resubmit`, { params });
}

function show({ jobId, duplicate, warnings = [] }: Submitted): string {
  navigate(path`/jobs/${jobId}`);
  if (duplicate) return 'No job was added, because this pending job has the same unique key.';
  return ['This is the new job.', ...warnings.map((warning) => `Warning: ${warning}.`)].join(' ');
}
