import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Decision, Run, RunList, Schedule } from '../api/types.js';
import { Card } from '../components/layout.js';
import { Badge } from '../components/marks.js';
import { Table, type Column } from '../components/table.js';
import { hasFailed } from '../runs/run-text.js';
import { roughly } from '../text/durations.js';
import { number, pairs } from '../text/format.js';
import { detailedState } from '../text/jobs.js';
import { dayOf, timeOf } from '../text/times.js';
import { reasonOf } from './schedule-text.js';

const ORIGINS = { timer: '', trigger: 'run by hand', backfill: 'backfill', webhook: 'webhook' };

interface Row extends Decision {
  /** Undefined if the decision submitted no job, or if the job is no longer kept. */
  readonly run: Run | undefined;
  readonly isNotKept: boolean;
}

const COLUMNS: readonly Column<Row>[] = [
  {
    title: 'Scheduled for',
    variant: 'lead',
    cell: ({ fromMs, throughMs, jobId }) => {
      const time = timeOf(fromMs) + (throughMs === fromMs ? '' : ` to ${timeOf(throughMs)}`);
      return jobId === '' ? (
        time
      ) : (
        <a class="whole" href={withBase(path`/jobs/${jobId}`)}>
          {time}
        </a>
      );
    },
  },
  {
    title: 'Outcome',
    variant: 'bare',
    cell: ({ outcome, count, jobId, run }) => (
      <>
        <Badge word={jobId === '' ? outcome : (detailedState(run ?? {}) ?? 'submitted')} />
        {run && (hasFailed(run) || run.state === 'succeeded') && run.failedStep && ` at ${run.failedStep}`}
        {Number(count) > 1 && ` × ${number(count)}`}
      </>
    ),
  },
  { title: 'Took', variant: 'number', cell: ({ run }) => run?.durationMs && roughly(run.durationMs) },
  { title: 'Details', variant: 'bare', cell: detailsOf },
];

/** What happened at each of a schedule's last times, including those at which nothing ran. */
export function Ledger({ schedule, page }: { schedule: Schedule; page: RunList | undefined }) {
  const { scheduleId, ledger, spec } = schedule;
  const rows = ledger.toReversed().map((decision) => rowOf(decision, page));
  return (
    <Card title="Ledger" actions={<a href={withBase(withQuery('/jobs', { schedule: scheduleId }))}>All its jobs</a>}>
      <details>
        <summary>Why each time ran or didn’t</summary>
        <Table
          label="Ledger"
          rows={rows}
          columns={COLUMNS}
          keyOf={(_, index) => index}
          empty={spec?.timing?.onRequest ? 'It has not run yet.' : 'No time has come yet.'}
        />
      </details>
    </Card>
  );
}

function rowOf(decision: Decision, page: RunList | undefined): Row {
  const run = page?.runs.find(({ jobId }) => jobId === decision.jobId);
  const isUnlisted = decision.jobId !== '' && run === undefined && page?.nextPageToken === '';
  return { ...decision, run, isNotKept: isUnlisted && Number(decision.decidedAtMs) < Number(page.notKept?.beforeMs) };
}

function detailsOf({ origin = 'timer', outcome, reason, workdays, movedFrom, fromMs, run, isNotKept }: Row): string {
  return [
    ORIGINS[origin],
    outcome === 'caughtUp' && 'caught up after an outage',
    (origin === 'timer' || reason !== 'due') && reasonOf(reason, workdays),
    movedFrom && `moved from the day off ${movedFrom}`,
    run?.date && run.date !== dayOf(fromMs) && `for ${run.date}`,
    pairs(run?.params),
    isNotKept && 'no longer kept',
  ]
    .filter(Boolean)
    .join(' · ');
}
