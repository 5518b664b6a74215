import { signalText } from '@synod/wire/display';
import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Explanation, Job } from '../api/types.js';
import { SelectingSteps } from '../approvals/selecting-steps.js';
import { signalWaitsOf, WaitingJob, WaitingSteps } from '../approvals/waiting-steps.js';
import { OutdatedNote } from '../backfill/outdated-note.js';
import { Journal } from '../journal/journal.js';
import { Mailbox } from '../journal/messages.js';
import { OtherOutput } from '../journal/other-output.js';
import { Published } from '../journal/published.js';
import { useLive } from '../live/use-live.js';
import { Output } from '../output/output.js';
import { Card, Facts, Loaded, Page } from '../components/layout.js';
import { Ago, JobBadges, LinkTo } from '../components/marks.js';
import { Description } from '../components/description.js';
import { TaskLine } from '../components/task-line.js';
import { RanFor } from '../components/ran-for.js';
import { toneOf } from '../components/tones.js';
import { parameter } from '../shell/router.js';
import { exactly } from '../text/durations.js';
import { jobName, jobTitle } from '../text/job-title.js';
import { containerFacts, filesOf, outcomeOf, secretsOf, taskOf } from '../text/jobs.js';
import { timeOf } from '../text/times.js';
import { pairs, size } from '../text/format.js';
import { AwaitedRuns } from '../workflow/awaited-runs.js';
import { ChildJobs } from '../workflow/child-jobs.js';
import { DefinitionCard } from '../workflow/definition-graph.js';
import { hasSteps } from '../workflow/definition-steps.js';
import { AttemptProgress } from './attempt-progress.js';
import { AttemptsNotKept } from '../components/not-kept.js';
import { Attempts } from './attempts.js';
import { CleanUpNote, OvertakenNote } from './clean-up-note.js';
import { DataCards } from './data-cards.js';
import { JobActions } from './job-actions.js';
import { useJobCrumbs, useParent } from './job-crumbs.js';
import { runFacts } from './parameter-values.js';
import { pollFacts } from './poll-facts.js';
import { RetryNote } from './retry-note.js';
import { RetryContext, useRetry } from './use-retry.js';

export function JobPage({ jobId }: { jobId: string }) {
  const live = useLive<Job>(path`/v1/jobs/${jobId}`, ['jobs', 'queues', 'workers'], {
    busyMs: 2_000,
    // A new step in a handler's journal causes no event, and neither does a new message in its mailbox.
    changesSilently: ({ state, spec, journal }) =>
      (state === 'running' && Boolean(spec?.handler)) || (state === 'waiting' && Boolean(journal)),
  });
  const job = live.data;
  const crumbs = useJobCrumbs(job);
  const retry = useRetry(job);
  const badge = job && <JobBadges job={job} />;
  return (
    <RetryContext.Provider value={retry}>
      <Page
        title={job ? jobTitle(job) : 'Job'}
        id={job?.jobId ?? jobId}
        crumbs={crumbs}
        badge={badge}
        actions={job && <JobActions job={job} />}
      >
        <Loaded from={live}>{(it) => <Details job={it} />}</Loaded>
      </Page>
    </RetryContext.Provider>
  );
}

function Details({ job }: { job: Job }) {
  const { jobId, state, attempts, parts } = job;
  const shown = attempts.find(({ attempt }) => String(attempt) === parameter('attempt')) ?? attempts.at(-1);
  const awaitsSignal = signalWaitsOf(job).length > 0;
  const isHeldBack = Boolean(parts?.pendingReason) || awaitsSignal;
  const isWaiting = state === 'waiting' || state === 'ready' || isHeldBack;
  // A throttled array stalls many times a minute, and a card above its map would move the cells each time.
  const showsWaitFirst = hasSteps(job) && !awaitsSignal;
  // A poll's many checks look alike, and would push its deadline out of sight.
  const polls = Boolean(job.spec?.poll);
  return (
    <>
      {job.replacedBy && (
        <p class="note warn">
          A retry has replaced this job. <a href={withBase(path`/jobs/${job.replacedBy}`)}>Open the new one</a>
        </p>
      )}
      <Description text={job.spec?.description} />
      {needsTaskLine(job) && <TaskLine spec={job.spec} />}
      {job.waitReason === 'signal' ? <WaitingJob job={job} /> : <WaitingSteps workflow={job} />}
      <SelectingSteps parent={job} />
      {shown && <AttemptProgress key={`${jobId} ${shown.attempt}`} job={job} attempt={shown} />}
      {job.finishedAtMs && state !== 'succeeded' && (
        <p class={`note ${job.expectedError ? 'warn' : toneOf(state)}`}>
          It {state === 'cancelled' ? 'was cancelled' : state} <Ago timeMs={job.finishedAtMs} />
          {outcomeOf(job) && ': '}
          <strong>{outcomeOf(job)}</strong>
        </p>
      )}
      {job.expectedError && (
        <p class="note idle">This error is expected, so it raises no alert and no bulk retry repeats it.</p>
      )}
      <OutdatedNote job={job} />
      {job.notCounted && <p class="note warn">This run doesn’t count for its day: {job.notCounted}.</p>}
      {job.filesNotKept && (
        <p class="note warn">
          This job can’t be retried, because its files have expired or were displaced by newer uploads. Submit it again
          with its files.
        </p>
      )}
      {job.markedSucceeded && <p class="note idle">It was marked as succeeded by hand, so it has no result.</p>}
      <CleanUpNote job={job} />
      <OvertakenNote job={job} />
      <RetryNote job={job} />
      {job.attemptsNotKept && <AttemptsNotKept />}
      {!job.finishedAtMs && job.cancelReason && <p class="note idle">{job.cancelReason}</p>}
      <AwaitedRuns job={job} />
      {showsWaitFirst && isWaiting && <WhyItWaits jobId={jobId} />}
      {parts ? <ChildJobs job={job} parts={parts} /> : <DefinitionCard spec={job.spec} />}
      <Journal key={jobId} job={job} />
      <div class="columns">
        <div class="stack">
          {!showsWaitFirst && isWaiting && <WhyItWaits jobId={jobId} />}
          <Published job={job} />
          <Mailbox job={job} />
          {parts && <Output key={`${jobId} ${job.retriedAtMs}`} jobId={jobId} title="Output" />}
          <DataCards job={job} attempt={shown} />
          {shown && <OtherOutput job={job} shown={shown.attempt} />}
          {shown && (
            <Output
              key={`${jobId} ${shown.attempt}`}
              jobId={jobId}
              attempt={shown.attempt}
              title={attempts.length > 1 ? `Output of attempt ${shown.attempt}` : 'Output'}
            />
          )}
        </div>
        <div class="stack">
          {shown && !polls && <Attempts job={job} shown={shown.attempt} />}
          <Origin job={job} />
          {shown && polls && <Attempts job={job} shown={shown.attempt} />}
        </div>
      </div>
    </>
  );
}

/** What happens at a pending reason's time, where the wait doesn't simply end. */
const UNTIL_TEXTS: Readonly<Record<string, string>> = {
  signal: 'It times out',
  scheduleRun: 'It times out',
  scheduleRunStalled: 'It times out',
  message: 'It times out',
  stepBackOff: 'The next try is due',
  sleep: 'It wakes',
  snooze: 'Its next attempt is due',
  valueStore: 'It tries again',
};

function WhyItWaits({ jobId }: { jobId: string }) {
  const live = useLive<Explanation>(path`/v1/jobs/${jobId}/explain`, ['jobs', 'queues', 'workers'], { idleMs: 10_000 });
  return (
    <Card title="Why it waits">
      <Loaded from={live}>
        {({ summary, hindrances }) => (
          <>
            {summary !== hindrances[0]?.message && !hindrances.some(({ childJob }) => childJob) && <p>{summary}</p>}
            {hindrances.map(({ code, message, remedy, untilMs, childJob, awaitedJobId }) => (
              <div key={`${childJob} ${message}`} class="note warn">
                <strong>{message}</strong>
                {childJob && (
                  <p>
                    This holds back{' '}
                    <a href={withBase(path`/jobs/${childJob}`)}>
                      {childJob.replace(`${jobId}.`, '').replace(/^\d+$/, 'task $&')}
                    </a>
                    .
                  </p>
                )}
                {awaitedJobId && (
                  <p>
                    <a href={withBase(path`/jobs/${awaitedJobId}`)}>Open the run that it waits for</a>
                  </p>
                )}
                {untilMs && (
                  <p>
                    {UNTIL_TEXTS[code] ?? 'This ends by itself'} <Ago timeMs={untilMs} />.
                  </p>
                )}
                {remedy && <p>What helps: {remedy}</p>}
              </div>
            ))}
          </>
        )}
      </Loaded>
    </Card>
  );
}

/** Whether the job's task says more than the page's title, graph or approval already does. */
function needsTaskLine(job: Job): boolean {
  const isWaitingStep = job.waitReason === 'signal' && !job.journal;
  return !job.spec?.workflow && !job.awaitedRun && !isWaitingStep && taskOf(job.spec) !== jobName(job);
}

function Origin({ job }: { job: Job }) {
  const { spec } = job;
  const queue = spec?.queue || 'default';
  const parent = useParent(job);
  const failed = spec?.labels['synod.failed-job'];
  return (
    <Card title="Details">
      <Facts
        of={{
          'Parent job': job.parent && (
            <a href={withBase(path`/jobs/${job.parent}`)}>{parent ? jobTitle(parent) : job.parent}</a>
          ),
          'Unread messages': job.journal?.passedOnTo && (
            <>
              {job.journal.passedOnCount} passed on to <LinkTo section="jobs" id={job.journal.passedOnTo} />
            </>
          ),
          'Called by': job.calledBy && (
            <>
              <LinkTo section="jobs" id={job.calledBy.jobId} />, in its call <code>{job.calledBy.name}</code>
            </>
          ),
          Schedule: job.scheduleId && <LinkTo section="schedules" id={job.scheduleId} />,
          ...runFacts(job),
          'Failure of': failed && <LinkTo section="jobs" id={failed} />,
          Submitted: timeOf(job.submittedAtMs),
          Started: (job.parts ?? job.journal?.restarts) && job.startedAtMs && timeOf(job.startedAtMs),
          Took: (job.parts ?? job.journal?.restarts) && job.startedAtMs && <RanFor job={job} />,
          'Submitted by': job.submitter,
          Caller: job.principal,
          Signal: job.signal && signalText(job.signal),
          File: job.file,
          ...containerFacts(spec),
          'Files sent': filesOf(spec),
          Secrets: secretsOf(spec),
          Fetches: spec?.exec?.fetch.map(({ url, to }) => `${to} from ${url}`).join(', '),
          Outputs: spec?.exec?.outputs?.join(', '),
          'Retried by hand': job.retriedAtMs && timeOf(job.retriedAtMs),
          Restarts: job.journal?.restarts,
          Patched: Object.entries(job.journal?.patches ?? {})
            .map(([name, isPatched]) => `${name}=${isPatched}`)
            .join(', '),
          'Clean-up timeout': Number(spec?.cleanUpTimeoutMs) > 0 && exactly(Number(spec?.cleanUpTimeoutMs)),
          Queue: <LinkTo section="queues" id={queue} />,
          'Limit key': spec?.limitKey && (
            <a href={withBase(withQuery(path`/queues/${queue}`, { findKey: spec.limitKey }))}>{spec.limitKey}</a>
          ),
          'Limit key from': spec?.limitKeyFrom,
          Priority: spec?.priority,
          Labels: pairs(spec?.labels),
          'Needs workers': pairs(spec?.workerLabels),
          Constraints: spec?.constraints.join('; '),
          Resources: Object.entries(spec?.resources ?? {})
            .map(([name, amount]) => `${name}=${name === 'memory' ? size(amount) : amount}`)
            .join(', '),
          'Placement key': spec?.placementKey,
          'Unique key': spec?.uniqueKey,
          Alias: spec?.alias,
          'Unique for': Number(spec?.uniqueForMs) > 0 && `${exactly(Number(spec?.uniqueForMs))} after its end`,
          Keep: spec?.keep && JSON.stringify(spec.keep),
          Removed: job.removed && 'The job is no longer kept, and will soon be unknown.',
          Consumer: spec?.consumer && 'passes on the unread messages for its key',
          'A duplicate': spec?.uniqueKey && duplicateText(spec.onDuplicate),
          'Longest delay': Number(spec?.maxDelayMs) > 0 && exactly(Number(spec?.maxDelayMs)),
          ...pollFacts(job),
        }}
      />
    </Card>
  );
}

function duplicateText(policy: string | undefined): string {
  if (policy === 'allow') return 'is allowed';
  if (policy === 'cancel') return 'replaces the pending job, and cancels the started job';
  return policy === 'replace' ? 'replaces the pending job' : 'is dropped';
}
