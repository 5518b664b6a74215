import { useState } from 'preact/hooks';
import type { Job, JournalEntry } from '../api/types.js';
import { Field } from '../components/fields.js';
import { Card } from '../components/layout.js';
import { nowMs } from '../live/changes.js';
import { roughly } from '../text/durations.js';
import { hasEnded } from '../text/jobs.js';
import { lengthMs, timeScale, type TimeScale } from '../workflow/time-scale.js';
import { Axis, MAX_WITHOUT_SEARCH, Pager, ROWS_PER_PAGE } from '../workflow/timeline.js';
import { spanOf } from './entries.js';
import { EntryRow } from './entry-row.js';
import { StartOver } from './retry-buttons.js';

/** Shows the durable steps and waits of a job's handler on a timeline. A long journal opens on its last page. */
export function Journal({ job }: { job: Job }) {
  const [view, setView] = useState<{ search: string; first?: number }>({ search: '' });
  const { entries = [], hidden } = job.journal ?? {};
  if (entries.length === 0) return null;
  const openUntilMs = Number(job.finishedAtMs ?? nowMs.value);
  const spans = entries.flatMap((entry) => spanOf(entry, openUntilMs) ?? []);
  const scale = spans.length > 0 ? timeScale(spans) : undefined;
  const matches = entries.filter((entry) => isMatch(entry, view.search));
  const firstOfLastPage = Math.floor(Math.max(0, matches.length - 1) / ROWS_PER_PAGE) * ROWS_PER_PAGE;
  const first = Math.min(view.first ?? firstOfLastPage, firstOfLastPage);
  return (
    <Card title="Journal" actions={<StartOver job={job} />}>
      {hidden && <p class="muted">The payload is secret, so results and error messages are not shown.</p>}
      {(entries.length > MAX_WITHOUT_SEARCH || view.search !== '') && (
        <div class="row">
          <Field
            label="Find entries"
            placeholder="A name, or a state such as failed"
            type="search"
            value={view.search}
            set={(search) => setView({ search, first: 0 })}
          />
          <Pager first={first} total={matches.length} set={(to) => setView({ ...view, first: to })} />
        </div>
      )}
      {scale && <Pauses scale={scale} />}
      <div class="gantt journal">
        {scale && <Axis scale={scale} isOpen={!hasEnded(job) && scale.toMs >= openUntilMs} />}
        <ol>
          {matches.slice(first, first + ROWS_PER_PAGE).map((entry) => (
            <EntryRow
              key={`${entry.state === 'kept'} ${entry.name}`}
              job={job}
              entry={entry}
              span={spanOf(entry, openUntilMs)}
              scale={scale}
            />
          ))}
        </ol>
      </div>
      {matches.length === 0 && <p class="empty">No entry matches.</p>}
    </Card>
  );
}

function isMatch({ name, state }: JournalEntry, search: string): boolean {
  const wanted = search.trim().toLowerCase();
  return state === wanted || name.toLowerCase().includes(wanted);
}

function Pauses({ scale: { pauses } }: { scale: TimeScale }) {
  if (pauses.length === 0) return null;
  const inOrder = pauses.toSorted((left, right) => left.fromMs - right.fromMs);
  return (
    <p class="row legend gantt-legend">
      <span>
        <i class="gantt-pause" /> not to scale: no step ran for {inOrder.map(lengthMs).map(roughly).join(', ')}
      </span>
    </p>
  );
}
