import { may } from '../api/session.js';
import type { DefinitionChange, JobPlan, JobSpec } from '../api/types.js';
import { useWork } from '../components/action.js';
import { Form, useDebounced } from '../components/fields.js';
import { Card, Failure } from '../components/layout.js';
import { useLivePost } from '../live/use-live.js';
import { counted } from '../text/format.js';
import { allStepsOf } from '../workflow/definition-steps.js';
import type { CheckedFile } from './check-file.js';
import { ParameterFields, useParameters, type Values } from './parameter-fields.js';
import { specName } from './spec-name.js';
import { submitFile, type Receipt } from './submit-file.js';

const MAX_SHOWN_JOBS = 20;

const ACTIONS: Readonly<Record<string, { readonly label: string; readonly tone: string }>> = {
  create: { label: 'create', tone: 'good' },
  update: { label: 'replace', tone: 'warn' },
};

/** Shows what a valid job file would do, asks for its parameters, and submits it. */
export function FilePreview({ file, onSubmitted }: { file: CheckedFile; onSubmitted: (receipt: Receipt) => void }) {
  const declared = new Map(file.jobs.flatMap(({ params }) => params.map((it) => [it.name, it] as const)));
  const inFile = Object.fromEntries(file.jobs.flatMap(({ paramValues }) => Object.entries(paramValues)));
  const parameters = useParameters([...declared.values()], inFile);
  const jobs = file.jobs.map((job) => withValues(job, parameters.values, parameters.edited));
  const submit = useWork(async () => onSubmitted(await submitFile({ ...file, jobs })));
  const shown = jobs.slice(0, MAX_SHOWN_JOBS);
  // The preview request fails if a parameter's value is invalid. The user gets that error on submitting the file.
  const plan = useLivePost<JobPlan>('/v1/jobs:plan', useDebounced(shown.length > 0 ? { specs: shown } : undefined));
  const refusals = [...refusalsOf(file), ...plannedRefusals(file, plan.data)];
  return (
    <Card title={refusals.length === 0 ? 'Ready to submit' : 'This file can’t be submitted'}>
      <Form class="stack" submit={() => refusals.length === 0 && submit.start()}>
        <ul class="list">
          {file.changes.map((change) => (
            <DefinitionItem key={`${change.kind} ${change.name}`} change={change} />
          ))}
          {shown.map((job, index) => (
            <JobItem key={index} job={job} planned={plan.data?.jobs.filter((it) => it.index === index) ?? []} />
          ))}
          {jobs.length > shown.length && <li class="muted">And {counted(jobs.length - shown.length, 'more job')}.</li>}
        </ul>
        {file.warnings.map((warning) => (
          <p key={warning} class="note warn">
            {warning}
          </p>
        ))}
        {refusals.map((refusal) => (
          <Failure key={refusal} text={refusal} />
        ))}
        <ParameterFields form={parameters} />
        <Failure text={submit.error} />
        {refusals.length === 0 && (
          <div class="row">
            <button class="primary" aria-disabled={submit.isBusy}>
              Submit
            </button>
          </div>
        )}
      </Form>
    </Card>
  );
}

/** Gives a job the values that the user entered. Jobs may differ in their defaults, so an untouched field replaces none. */
function withValues(job: JobSpec, values: Values, edited: ReadonlySet<string>): JobSpec {
  const given = job.params
    .filter((it) => edited.has(it.name) || (it.default === undefined && !Object.hasOwn(job.paramValues, it.name)))
    .map(({ name }) => [name, values[name] ?? ''] as const);
  return { ...job, paramValues: { ...job.paramValues, ...Object.fromEntries(given) } };
}

function refusalsOf({ changes, jobs }: CheckedFile): string[] {
  const queues = [...new Set(jobs.map(({ queue }) => queue || 'default'))];
  return [
    ...changes.flatMap(({ kind, name, denial, problem }) =>
      denial || problem ? `${kind} ${name}: ${denial || problem}` : [],
    ),
    ...queues
      .filter((queue) => !may('submitJobs', queue))
      .map((queue) => `Your token can’t submit to the queue ${queue}.`),
  ];
}

/** The plan knows neither the file's own definitions nor its idempotency key, and either may get its jobs accepted. */
function plannedRefusals({ definitions, idempotencyKey }: CheckedFile, plan: JobPlan | undefined): string[] {
  const isRefused = plan?.jobs.some(({ outcome }) => outcome === 'refused');
  return isRefused && definitions.length === 0 && idempotencyKey === ''
    ? ['The cluster would refuse it. When the cause above is gone, check the file again.']
    : [];
}

function DefinitionItem({ change: { kind, name, action, before, warnings } }: { change: DefinitionChange }) {
  const { label, tone } = ACTIONS[action] ?? { label: 'keep', tone: 'idle' };
  return (
    <li class="file-item">
      <span class={`badge ${tone}`}>{label}</span>
      <div>
        {kind} <strong>{name}</strong>
        {before?.set && <small>It belongs to the set {before.set}, so synod apply will report this change.</small>}
        {warnings.map((warning) => (
          <small key={warning}>{warning}</small>
        ))}
      </div>
    </li>
  );
}

function JobItem({ job, planned }: { job: JobSpec; planned: JobPlan['jobs'] }) {
  const facts = [
    job.workflow && counted(allStepsOf(job).length, 'step'),
    job.array?.size && counted(job.array.size, 'task'),
    `queue ${job.queue || 'default'}`,
  ];
  const obstacle = planned.find((it) => it.outcome === 'refused') ?? planned.find((it) => it.outcome === 'waits');
  return (
    <li class="file-item">
      <span class="badge busy">run</span>
      <div>
        <strong>{specName(job)}</strong>
        <small>{facts.filter(Boolean).join(' · ')}</small>
        {obstacle && (
          <small>
            {obstacle.step ? `Step ${obstacle.step}` : 'It'} would{' '}
            {obstacle.outcome === 'waits' ? 'wait' : 'be refused'}: {obstacle.message}
          </small>
        )}
      </div>
    </li>
  );
}
