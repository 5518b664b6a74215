import type { ComponentChildren as Children } from 'preact';
import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Job, JournalEntry } from '../api/types.js';
import { Ago, Took } from '../components/marks.js';
import { useAncestors } from '../job/job-crumbs.js';
import { awaitedEntry } from '../journal/entries.js';
import { counted } from '../text/format.js';
import { jobTitle, nameInRun } from '../text/job-title.js';
import { timeOf } from '../text/times.js';
import { ApprovalButtons, questionOf, type Approval } from './approval-buttons.js';

const MAX_SHOWN_STEPS = 5;

/** Shows a job that waits for a signal: a workflow's `wait` step, or a suspended handler. */
export function WaitingJob({ job }: { job: Job }) {
  const entry = awaitedEntry(job);
  return entry ? <WaitingHandler job={job} entry={entry} /> : <WaitingStep job={job} />;
}

function WaitingHandler({ job, entry }: { job: Job; entry: JournalEntry }) {
  const { name, prompt, startedAtMs, untilMs } = entry;
  const run = job.displayName ? (nameInRun(job) ?? '') : jobTitle(job);
  const target = `${job.jobId}.${name}`;
  return (
    <ApprovalCard approval={{ target, name, prompt, queue: job.spec?.queue, run, job, isHandler: true }}>
      <a href={withBase(path`/jobs/${job.jobId}`)}>{run}</a> has waited for the signal <strong>{name}</strong>{' '}
      <Waited sinceMs={startedAtMs} untilMs={untilMs} />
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
function WaitingStep({ job }: { job: Job }) {
  const { jobId, parent = '', spec, submittedAtMs, waitsUntilMs } = job;
  const step = nameInRun(job) ?? '';
  const [workflow] = useAncestors(job);
  const run = workflow ? jobTitle(workflow) : parent;
  return (
    <ApprovalCard
      approval={{
        target: jobId,
        name: step,
        prompt: spec?.wait?.prompt ?? '',
        queue: spec?.queue,
        run,
        job: workflow?.jobId === parent ? workflow : job,
      }}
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
        <ApprovalCard key={step.jobId} approval={approvalOfStep(workflow, step)}>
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
  /** Set if the step's handler is what waits. */
  readonly signalName?: string | undefined;
}

/** The steps of a workflow and of its nested workflows that wait for a signal. */
export function signalWaitsOf({ parts }: Job): SignalWait[] {
  const own = (parts?.steps ?? []).flatMap(({ jobId, name, awaitedSignal, awaitedSignalName }) =>
    awaitedSignal ? { jobId, displayName: name, prompt: awaitedSignal.prompt, signalName: awaitedSignalName } : [],
  );
  return [...own, ...(parts?.innerSignals ?? [])];
}

function approvalOfStep(workflow: Job, { jobId, displayName, prompt, signalName }: SignalWait): Approval {
  const shared = { prompt, queue: workflow.spec?.queue, run: jobTitle(workflow), job: workflow };
  return signalName
    ? { ...shared, target: `${jobId}.${signalName}`, name: signalName, isHandler: true }
    : { ...shared, target: jobId, name: displayName };
}

function ApprovalCard({ approval, children }: { approval: Approval; children: Children }) {
  const { nominalMs } = approval.job;
  return (
    <div class="card row spread approval">
      <div class="approval-text">
        <p class="approval-question">{questionOf(approval)}</p>
        <p class="muted">{children}</p>
        {nominalMs && <p class="muted">Its run was scheduled for {timeOf(nominalMs)}.</p>}
      </div>
      <ApprovalButtons approval={approval} />
    </div>
  );
}
