import { awaitedEntry, signalsText } from '@synod/wire/display';
import type { ComponentChildren as Children } from 'preact';
import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Job } from '../api/types.js';
import { Description } from '../components/description.js';
import { Facts } from '../components/layout.js';
import { Ago, Took } from '../components/marks.js';
import { useAncestors } from '../job/job-crumbs.js';
import { SelectButtons } from '../journal/select-details.js';
import { counted } from '../text/format.js';
import { jobTitle, nameInRun } from '../text/job-title.js';
import { timeOf } from '../text/times.js';
import { ApprovalButtons, questionOf, type Approval } from './approval-buttons.js';
import { HandlerFacts } from './handler-facts.js';

const MAX_SHOWN_STEPS = 5;

interface Props {
  readonly job: Job;
  /** True if the card is in a list of several jobs. It then also shows the facts that identify its job. */
  readonly isListed?: boolean;
}

/** Shows a job that waits for a signal: a workflow's `wait` step, or a suspended handler. */
export function WaitingJob({ job, isListed = false }: Props) {
  const entry = awaitedEntry(job);
  if (entry === undefined) return <WaitingStep job={job} isListed={isListed} />;
  const { jobId, revision, spec } = job;
  const { kind, name, prompt, startedAtMs, untilMs } = entry;
  const run = job.displayName ? (nameInRun(job) ?? '') : jobTitle(job);
  const link = <a href={withBase(path`/jobs/${jobId}`)}>{run}</a>;
  const waited = <Waited sinceMs={startedAtMs} untilMs={untilMs} />;
  const description = spec?.description;
  const facts = isListed && (
    <>
      <Description text={description} />
      <HandlerFacts jobId={jobId} revision={revision} />
    </>
  );
  if (kind === 'select') {
    const buttons = <SelectButtons job={job} entry={entry} />;
    return (
      <WaitCard title={`Waits for ${signalsText(entry)}`} job={job} facts={facts} buttons={buttons}>
        {link} has waited in the select <strong>{name}</strong> {waited}
        {entry.calls.length > 0 && ' A call can end that wait too.'}
        {entry.topics.length > 0 && ' A message can end that wait too.'}
      </WaitCard>
    );
  }
  const approval = {
    target: `${jobId}.${name}`,
    name,
    prompt,
    description,
    queue: spec?.queue,
    run,
    job,
    handlerJobId: jobId,
  };
  return (
    <ApprovalCard approval={approval} facts={facts}>
      {link} has waited for the signal <strong>{name}</strong> {waited}
    </ApprovalCard>
  );
}

function Waited({ sinceMs, untilMs = '0' }: { sinceMs: string; untilMs: string | undefined }) {
  return (
    <>
      for <Took fromMs={sinceMs} toMs={undefined} />
      {Number(untilMs) > 0 && (
        <>
          , and times out <Ago timeMs={untilMs} />
        </>
      )}
      .
    </>
  );
}

/** Shows a step that waits for a signal, given the step's own job. */
function WaitingStep({ job, isListed }: Props) {
  const { jobId, parent = '', spec, submittedAtMs, waitsUntilMs } = job;
  const step = nameInRun(job) ?? '';
  const [workflow] = useAncestors(job);
  const run = workflow ? jobTitle(workflow) : parent;
  const facts = isListed && (
    <>
      <Description text={spec?.description} />
      <Facts of={{ Run: <span class="mono">{workflow?.jobId ?? parent}</span> }} />
    </>
  );
  return (
    <ApprovalCard
      approval={{
        target: jobId,
        name: step,
        prompt: spec?.wait?.prompt ?? '',
        description: spec?.description,
        queue: spec?.queue,
        run,
        job: workflow?.jobId === parent ? workflow : job,
      }}
      facts={facts}
    >
      Step <strong>{step}</strong> of <a href={withBase(path`/jobs/${workflow?.jobId ?? parent}`)}>{run}</a> has waited{' '}
      <Waited sinceMs={submittedAtMs} untilMs={waitsUntilMs} />
    </ApprovalCard>
  );
}

/** Shows the steps of a workflow that wait for a signal, or whose handlers do, at any depth. */
export function WaitingSteps({ workflow }: { workflow: Job }) {
  const waiting = signalWaitsOf(workflow);
  return (
    <>
      {waiting.slice(0, MAX_SHOWN_STEPS).map((step) => (
        <ApprovalCard
          key={step.jobId}
          approval={approvalOfStep(workflow, step)}
          facts={
            <>
              <Description text={step.description} />
              {step.signalName && <HandlerFacts jobId={step.jobId} />}
            </>
          }
        >
          Step <strong>{step.displayName}</strong> waits for{' '}
          {step.signalName ? `the signal ${step.signalName}` : 'approval'}.
        </ApprovalCard>
      ))}
      {waiting.length > MAX_SHOWN_STEPS && (
        <a href={withBase('/approvals')}>{counted(waiting.length - MAX_SHOWN_STEPS, 'more approval')}</a>
      )}
    </>
  );
}

interface SignalWait {
  readonly jobId: string;
  readonly displayName: string;
  readonly prompt: string;
  /** A workflow reports the descriptions of its own steps only. */
  readonly description?: string | undefined;
  /** Set if the step's handler is what waits. */
  readonly signalName?: string | undefined;
}

/** The steps of a workflow and of its nested workflows that wait for a signal. */
export function signalWaitsOf({ parts }: Job): SignalWait[] {
  const own = (parts?.steps ?? []).flatMap(({ jobId, name, description, awaitedSignal, awaitedSignalName }) =>
    awaitedSignal
      ? { jobId, displayName: name, prompt: awaitedSignal.prompt, description, signalName: awaitedSignalName }
      : [],
  );
  return [...own, ...(parts?.innerSignals ?? [])];
}

function approvalOfStep(workflow: Job, step: SignalWait): Approval {
  const { jobId, displayName, prompt, description, signalName } = step;
  const shared = { prompt, description, queue: workflow.spec?.queue, run: jobTitle(workflow), job: workflow };
  return signalName
    ? { ...shared, target: `${jobId}.${signalName}`, name: signalName, handlerJobId: jobId }
    : { ...shared, target: jobId, name: displayName };
}

function ApprovalCard({ approval, facts, children }: { approval: Approval; facts: Children; children: Children }) {
  const buttons = <ApprovalButtons approval={approval} />;
  return (
    <WaitCard title={questionOf(approval)} job={approval.job} facts={facts} buttons={buttons}>
      {children}
    </WaitCard>
  );
}

interface CardProps {
  readonly title: string;
  readonly job: Job;
  readonly facts: Children;
  readonly buttons: Children;
  /** Says what has waited for how long. */
  readonly children: Children;
}

function WaitCard({ title, job: { nominalMs }, facts, buttons, children }: CardProps) {
  return (
    <div class="card row spread approval">
      <div class="approval-text">
        <p class="approval-question">{title}</p>
        <p class="muted">{children}</p>
        {nominalMs && <p class="muted">Its run was scheduled for {timeOf(nominalMs)}.</p>}
        {facts}
      </div>
      {buttons}
    </div>
  );
}
