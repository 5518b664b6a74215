import { phaseText } from '@synod/wire/display';
import { useState } from 'preact/hooks';
import { withBase } from '../api/public-url.js';
import type { Run, RunList } from '../api/types.js';
import { Field } from '../components/fields.js';
import { Card, Loaded } from '../components/layout.js';
import { NotKeptNote } from '../components/not-kept.js';
import { OutcomeMark } from '../components/outcome-mark.js';
import type { Live } from '../live/use-live.js';
import { here, parameter } from '../shell/router.js';
import { roughly } from '../text/durations.js';
import { counted, number } from '../text/format.js';
import { RunDetails } from './run-details.js';
import { RunGrid } from './run-grid.js';
import { hasFailed, runStateOf, stepStateOf } from './run-text.js';
import { MAX_ROWS, shownSteps } from './shown-steps.js';
import { useRuns } from './use-runs.js';

interface Props {
  readonly scheduleId: string;
  /** The first page of runs. */
  readonly newest: Live<RunList>;
  /** Whether one of the schedule's runs has finished, whether or not it is still kept. */
  readonly hasRun: boolean;
  /** False if a calendar counts the outcomes. The counts of one page of runs would hide an older or missing time. */
  readonly countsOutcomes: boolean;
}

/** A schedule's runs, beside the output of the selected cell. */
export function RunHistory({ scheduleId, newest, hasRun, countsOutcomes }: Props) {
  const before = parameter('before');
  const runId = parameter('run');
  const step = parameter('step') || undefined;
  const older = useRuns(scheduleId, before || undefined);
  const live = before ? older : newest;
  const pageLink = (text: string, token: string | undefined) => (
    <a class="button small" href={withBase(here({ before: token, run: undefined, step: undefined }))}>
      {text}
    </a>
  );
  const actions = (
    <>
      {live.data?.nextPageToken && pageLink('Older runs', live.data.nextPageToken)}
      {before && pageLink('Newest runs', undefined)}
    </>
  );
  const run = live.data?.runs.find(({ jobId }) => jobId === runId);
  return (
    <div class="run-history">
      <Card title="Runs" actions={actions}>
        <Loaded from={live}>
          {(page) => <RunsPage key={before} {...page} hasRun={hasRun && !before} countsOutcomes={countsOutcomes} />}
        </Loaded>
        <NotKeptNote notKept={live.data?.notKept} noun="Runs" />
      </Card>
      {runId && live.data && <RunDetails key={`${runId} ${step}`} runId={runId} run={run} step={step} />}
    </div>
  );
}

function RunsPage({
  runs,
  steps,
  nextPageToken,
  hasRun,
  countsOutcomes,
}: RunList & Pick<Props, 'hasRun' | 'countsOutcomes'>) {
  const [search, setSearch] = useState('');
  if (runs.length === 0) {
    if (nextPageToken) return <p class="empty">No runs were found so far. Try the older runs.</p>;
    return <p class="empty">{hasRun ? 'Its runs are no longer kept.' : 'No runs to show.'}</p>;
  }
  const shown = shownSteps(steps, search);
  return (
    <>
      <p class="muted">{summaryOf(runs, countsOutcomes)}</p>
      {(steps.length > MAX_ROWS || search !== '') && (
        <div class="row">
          <Field label="Find a step" placeholder="Find a step" type="search" value={search} set={setSearch} />
          <p class="muted grow">
            {shown.length} of {number(steps.length)} steps, preferring those that failed
          </p>
        </div>
      )}
      <RunGrid runs={runs} steps={shown} />
      <StateLegend runs={runs} steps={shown} />
    </>
  );
}

function summaryOf(runs: readonly Run[], countsOutcomes: boolean): string {
  const succeeded = runs.filter(({ state }) => state === 'succeeded');
  const durations = succeeded.flatMap(({ durationMs }) => durationMs ?? []).map(Number);
  const medianMs = durations.toSorted((left, right) => left - right)[Math.floor(durations.length / 2)];
  const withFailures = succeeded.filter(({ allowedFailures }) => allowedFailures).length;
  const partly = withFailures === 0 ? '' : ` (${withFailures} with failures)`;
  const outcomes = `: ${succeeded.length} succeeded${partly}, ${runs.filter(hasFailed).length} failed`;
  const counts = `${counted(runs.length, 'run')} on this page${countsOutcomes ? outcomes : ''}.`;
  return medianMs === undefined ? counts : `${counts} A successful run typically takes ${roughly(medianMs)}.`;
}

function StateLegend({ runs, steps }: Pick<RunList, 'runs' | 'steps'>) {
  const letters = new Set(steps.map((step) => step.states).join(''));
  const states = new Set([...runs.map(runStateOf), ...Array.from(letters, stepStateOf)]);
  return (
    <p class="row legend run-legend" aria-hidden="true">
      {[...states]
        .filter((state) => state !== undefined)
        .sort()
        .map((state) => (
          <span key={state}>
            <OutcomeMark state={state} /> {phaseText(state)}
          </span>
        ))}
    </p>
  );
}
