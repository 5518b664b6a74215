import { phaseOf, signalText } from '@synod/wire/display';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Job, Run } from '../api/types.js';
import { OutdatedNote } from '../backfill/outdated-note.js';
import { Card, Loaded } from '../components/layout.js';
import { Badge } from '../components/marks.js';
import { AttemptsNotKept } from '../components/not-kept.js';
import { RanFor } from '../components/ran-for.js';
import { toneOf } from '../components/tones.js';
import { suspensionOf } from '../journal/entries.js';
import { OtherOutput } from '../journal/other-output.js';
import { useLive } from '../live/use-live.js';
import { Output } from '../output/output.js';
import { here } from '../shell/router.js';
import { counted, number, pairs } from '../text/format.js';
import { allowedFailuresOf, awaitedDaysOf, hasEnded, outcomeOf } from '../text/jobs.js';
import { AwaitedRuns } from '../workflow/awaited-runs.js';
import { FailureOutput } from '../workflow/child-jobs.js';
import { childNoun } from '../workflow/definition-steps.js';
import { runName } from './run-text.js';

interface Props {
  readonly runId: string;
  /** Undefined if the run is not on the grid's page. */
  readonly run: Run | undefined;
  /** The selected step, or undefined for the whole run. */
  readonly step: string | undefined;
}

/** The outcome and output of the selected cell. */
export function RunDetails({ runId, run, step }: Props) {
  const jobId = step === undefined ? runId : `${runId}.${step}`;
  const live = useLive<Job>(path`/v1/jobs/${jobId}`, ['jobs'], { busyMs: 2_000 });
  const panel = useRef<HTMLDivElement>(null);
  // On a narrow screen the panel is below the grid, where a click would otherwise seem to do nothing.
  useLayoutEffect(() => {
    if (panel.current && panel.current.getBoundingClientRect().top > innerHeight / 2) panel.current.scrollIntoView();
  }, []);
  const actions = (
    <>
      {step && (
        <a class="button small" href={withBase(path`/jobs/${jobId}`)}>
          Open step
        </a>
      )}
      <a class="button small" href={withBase(path`/jobs/${runId}`)}>
        Open run
      </a>
      <a class="button small" href={withBase(here({ run: undefined, step: undefined }))}>
        Close
      </a>
    </>
  );
  return (
    <div ref={panel} class="stack run-details">
      <Card title={`${step ?? 'Run'} · ${run ? runName(run) : runId}`} actions={actions}>
        <Loaded from={live}>{(job) => <Outcome job={job} params={pairs(run?.params)} />}</Loaded>
      </Card>
      {live.data && !hasEnded(live.data) && <AwaitedRuns job={live.data} />}
      {live.data && <JobOutput job={live.data} />}
    </div>
  );
}

function Outcome({ job, params }: { job: Job; params: string }) {
  const { parts, attempts } = job;
  const attempt = attempts.at(-1)?.attempt ?? 0;
  const explanation = explanationOf(job);
  return (
    <>
      <p class="row run-facts">
        <Badge word={phaseOf(job)} />
        <RanFor job={job} />
        {attempt > 1 && <span>{counted(attempt, 'attempt')}</span>}
        {parts && (
          <span>
            {number(parts.succeeded)} of {counted(parts.size, childNoun(job))} succeeded
          </span>
        )}
        {params && <code>{params}</code>}
      </p>
      <OutdatedNote job={job} />
      {job.attemptsNotKept && <AttemptsNotKept />}
      {explanation && <p class={`note ${toneOf(phaseOf(job))}`}>{explanation}</p>}
    </>
  );
}

function explanationOf(job: Job): string | undefined {
  if (job.signal) return signalText(job.signal);
  if (job.journal?.waitsFor !== undefined) return suspensionOf(job);
  if (job.waitReason === 'signal') return job.spec?.wait?.prompt;
  if (job.waitReason === 'scheduleRun' && job.awaitedRun)
    return `It waits for ${job.awaitedRun.schedule} of ${awaitedDaysOf(job.awaitedRun)}.`;
  if (job.state === 'succeeded') return allowedFailuresOf(job);
  if (hasEnded(job)) return outcomeOf(job);
  if (job.parts) return job.parts.pendingReason;
  return job.attempts.length === 0 ? 'It has not started, so there is no output yet.' : outcomeOf(job);
}

function JobOutput({ job }: { job: Job }) {
  const { jobId, parts, attempts, retriedAtMs } = job;
  if (parts && (parts.failed > 0 || parts.allowedFailures)) return <FailureOutput job={job} parts={parts} />;
  if (parts) return <Output key={`${jobId} ${retriedAtMs}`} jobId={jobId} title="Output" />;
  const attempt = attempts.at(-1)?.attempt;
  return attempt === undefined ? null : (
    <>
      <OtherOutput job={job} shown={attempt} />
      <Output key={`${jobId} ${attempt}`} jobId={jobId} attempt={attempt} title="Output" />
    </>
  );
}
