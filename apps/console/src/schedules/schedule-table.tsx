import { useState } from 'preact/hooks';
import type { Schedule } from '../api/types.js';
import { ShortDescription } from '../components/description.js';
import { Field } from '../components/fields.js';
import { Card } from '../components/layout.js';
import { Ago, Badge, LinkTo } from '../components/marks.js';
import { Table, type Column } from '../components/table.js';
import { RunStrip } from '../runs/run-strip.js';
import { useRecentRuns } from '../runs/use-runs.js';
import { counted, number } from '../text/format.js';
import { detailedState, taskOf } from '../text/jobs.js';
import { hasRun, statusOf, timingOf } from './schedule-text.js';

/** One request returns the last runs of this many schedules. */
const PAGE_SIZE = 100;

/** The searchable list of schedules, with the last runs of each. */
export function ScheduleTable({ schedules }: { schedules: readonly Schedule[] }) {
  const [{ text, offset }, setView] = useState({ text: '', offset: 0 });
  const found = schedules.filter((it) =>
    `${it.scheduleId} ${descriptionOf(it)} ${taskOf(it.spec?.job)}`.toLowerCase().includes(text.toLowerCase()),
  );
  const first = offset < found.length ? offset : 0;
  const rows = found.slice(first, first + PAGE_SIZE);
  const end = first + rows.length;
  const recent = useRecentRuns(rows.map(({ scheduleId }) => scheduleId));
  const lastRuns = (schedule: Schedule) => {
    const { scheduleId, lastResult } = schedule;
    const row = recent.data?.schedules.find((it) => it.scheduleId === scheduleId);
    if (row?.runs.length === 0 && hasRun(schedule)) return <span class="muted">No longer kept</span>;
    if (row !== undefined) return <RunStrip {...row} />;
    return recent.error && lastResult && <Badge word={detailedState(lastResult)} />;
  };
  const columns: readonly Column<Schedule>[] = [
    { title: 'Schedule', variant: 'lead', cell: (it) => <Name schedule={it} /> },
    { title: 'State', variant: 'bare', cell: (it) => <Badge word={statusOf(it)} /> },
    { title: 'When', variant: 'bare', cell: ({ spec }) => <code>{timingOf(spec)}</code> },
    { title: 'Last runs, oldest first', variant: 'lead', cell: lastRuns },
    { title: 'Last success', cell: ({ lastSuccessMs }) => lastSuccessMs && <Ago timeMs={lastSuccessMs} /> },
    { title: 'Next', cell: ({ nextNominalMs }) => nextNominalMs && <Ago timeMs={nextNominalMs} /> },
  ];
  const find = (
    <Field
      label="Find a schedule"
      type="search"
      placeholder="Name or command"
      value={text}
      set={(typed) => setView({ text: typed, offset: 0 })}
    />
  );
  return (
    <Card title={counted(found.length, 'schedule')} actions={find}>
      {recent.error && <p class="note warn">{recent.error}</p>}
      <Table
        label="Schedules"
        rows={rows}
        columns={columns}
        keyOf={(it) => it.scheduleId}
        empty={
          schedules.length > 0
            ? 'No schedule matches.'
            : 'No schedules yet. Make one here, or bring yours with: synod import crontab'
        }
      />
      {found.length > PAGE_SIZE && (
        <div class="row centred">
          <button disabled={first === 0} onClick={() => setView({ text, offset: first - PAGE_SIZE })}>
            Previous
          </button>
          <span class="muted">
            {number(first + 1)} to {number(end)}
          </span>
          <button disabled={end === found.length} onClick={() => setView({ text, offset: end })}>
            Next
          </button>
        </div>
      )}
    </Card>
  );
}

function Name({ schedule }: { schedule: Schedule }) {
  return (
    <>
      <LinkTo section="schedules" id={schedule.scheduleId} />
      <ShortDescription text={descriptionOf(schedule)} />
    </>
  );
}

function descriptionOf({ spec }: Schedule): string {
  return spec?.description || spec?.job?.description || '';
}
