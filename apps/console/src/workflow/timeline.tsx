import { useMemo, useState } from 'preact/hooks';
import type { Job, Step } from '../api/types.js';
import { Choice, Field } from '../components/fields.js';
import { Card } from '../components/layout.js';
import { nowMs } from '../live/changes.js';
import type { Live } from '../live/use-live.js';
import { roughly } from '../text/durations.js';
import { number } from '../text/format.js';
import { hasEnded } from '../text/jobs.js';
import { clockOf, dayOf, timeOf } from '../text/times.js';
import { criticalPath, spansOf } from './step-spans.js';
import { lengthMs, timeScale, type TimeScale } from './time-scale.js';
import { TimelineRow, type Row } from './timeline-row.js';
import type { TimesByStep } from './use-step-times.js';

export const ROWS_PER_PAGE = 50;
/** A workflow with more steps than this gets a search field. */
export const MAX_WITHOUT_SEARCH = 15;
const FILTERS = { '': 'All', critical: 'Critical path', running: 'Running', failed: 'Failed' };

/** Shows when each step of a workflow waited and ran. */
export function Timeline({ job, steps, times }: { job: Job; steps: readonly Step[]; times: Live<TimesByStep> }) {
  const [view, setView] = useState({ filter: '', search: '', first: 0 });
  const untilMs = Number(job.finishedAtMs ?? nowMs.value);
  const critical = useMemo(() => criticalPath(steps, times.data ?? new Map()), [steps, times.data]);
  const rows = steps
    .map((step): Row => ({
      step,
      spans: spansOf(times.data?.get(step.name), untilMs),
      isCritical: critical.has(step.name),
    }))
    .sort((left, right) => left.step.stage - right.step.stage);
  const spans = rows.flatMap((row) => row.spans);
  const scale = spans.length > 0 ? timeScale(spans) : undefined;
  const matches = rows.filter((row) => isMatch(row, view.filter, view.search));
  const first = view.first < matches.length ? view.first : 0;
  const filters = (
    <Choice
      label="Filter"
      options={FILTERS}
      value={view.filter}
      set={(filter) => setView({ ...view, filter, first: 0 })}
    />
  );
  return (
    <Card title="Timeline" actions={filters}>
      {times.error && <p class="note warn">{times.error}</p>}
      {steps.length > MAX_WITHOUT_SEARCH && (
        <div class="row">
          <Field
            label="Find steps"
            placeholder="Find steps"
            type="search"
            value={view.search}
            set={(search) => setView({ ...view, search, first: 0 })}
          />
          <Pager first={first} total={matches.length} set={(to) => setView({ ...view, first: to })} />
        </div>
      )}
      {scale && <TimelineLegend scale={scale} isComplete={rows.every(hasAllAttempts)} />}
      <div class="gantt" aria-busy={times.data || times.error ? undefined : true}>
        {scale && <Axis scale={scale} isOpen={!hasEnded(job)} />}
        <ol>
          {matches.slice(first, first + ROWS_PER_PAGE).map((row) => (
            <TimelineRow key={row.step.name} job={job} row={row} scale={scale} />
          ))}
        </ol>
      </div>
      {matches.length === 0 && <p class="empty">No step matches.</p>}
    </Card>
  );
}

function isMatch({ step, isCritical }: Row, filter: string, search: string): boolean {
  if (!step.name.toLowerCase().includes(search.trim().toLowerCase())) return false;
  return filter === 'critical' ? isCritical : filter === '' || step.state === filter;
}

/** Whether the step's first attempt is still kept. A step that polls soon has more attempts than are kept. */
function hasAllAttempts({ spans }: Row): boolean {
  return (spans.find(({ attempt }) => attempt)?.attempt?.attempt ?? 1) <= 1;
}

export function Pager({ first, total, set }: { first: number; total: number; set: (first: number) => void }) {
  if (total <= ROWS_PER_PAGE) return null;
  const end = Math.min(total, first + ROWS_PER_PAGE);
  return (
    <div class="row gantt-pager">
      <span class="muted" aria-live="polite">
        {number(first + 1)}–{number(end)} of {number(total)}
      </span>
      <button type="button" aria-disabled={first === 0} onClick={() => set(Math.max(0, first - ROWS_PER_PAGE))}>
        Previous
      </button>
      <button type="button" aria-disabled={end === total} onClick={() => set(end === total ? first : end)}>
        Next
      </button>
    </div>
  );
}

export function Axis({ scale, isOpen }: { scale: TimeScale; isOpen: boolean }) {
  const format = dayOf(scale.fromMs) === dayOf(scale.toMs) ? clockOf : timeOf;
  return (
    <div class="gantt-row gantt-head">
      <span>Step</span>
      <div class="gantt-axis">
        <span>{format(scale.fromMs)}</span>
        <span>{roughly(lengthMs(scale))} in all</span>
        <span>{isOpen ? 'now' : format(scale.toMs)}</span>
      </div>
      <span class="gantt-waited">Waited</span>
      <span class="gantt-ran">Ran</span>
    </div>
  );
}

function TimelineLegend({ scale: { pauses }, isComplete }: { scale: TimeScale; isComplete: boolean }) {
  const inOrder = pauses.toSorted((left, right) => left.fromMs - right.fromMs);
  return (
    <p class="row legend gantt-legend">
      <span>
        <i class="gantt-wait" /> waited
      </span>
      <span>
        <i class="gantt-run good" /> ran
      </span>
      <span>
        <i class="gantt-run bad" /> failed attempt
      </span>
      <span>
        <span class="gantt-critical" /> critical path: these steps set the total time
      </span>
      {pauses.length > 0 && (
        <span>
          <i class="gantt-pause" /> not to scale: {isComplete && 'nothing ran for '}
          {inOrder.map(lengthMs).map(roughly).join(', ')}
        </span>
      )}
      {!isComplete && <span>Only the latest attempts are drawn.</span>}
    </p>
  );
}
