import type { ComponentChildren as Children } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Schedule, ScheduleDay, ScheduleTime } from '../api/types.js';
import { BackfillDialog, mayBackfill } from '../backfill/backfill-dialog.js';
import type { Period } from '../backfill/period-fields.js';
import { DialogButton } from '../components/dialog.js';
import { Loaded } from '../components/layout.js';
import { OutcomeMark } from '../components/outcome-mark.js';
import { toneOf } from '../components/tones.js';
import { here } from '../shell/router.js';
import { counted } from '../text/format.js';
import { timeZone } from '../text/time-zone.js';
import { shortClockOf, timeOf } from '../text/times.js';
import { describeDays, timeStateOf } from './day-states.js';
import { toggledTime, type Times } from './selected-times.js';
import { UncountedRuns } from './uncounted-runs.js';
import { useDays, type Days } from './use-days.js';

const BUSY_MS = 5_000;

/** The panel for a range of days. */
export function SelectedDays(props: { schedule: Schedule; selected: Days; days: readonly ScheduleDay[] }) {
  const { schedule, selected, days } = props;
  const within = days.filter(({ date }) => selected.from <= date && date <= selected.through);
  return (
    <Panel title={`${selected.from} to ${selected.through}`} summary={describeDays(within)}>
      <BackfillButton schedule={schedule} period={selected} label="Backfill these days" />
    </Panel>
  );
}

/** The panel for one day, with its times and links to their runs. */
export function SelectedDay({ schedule, date }: { schedule: Schedule; date: string }) {
  const days = { from: date, through: date };
  const live = useDays(schedule.scheduleId, days, BUSY_MS);
  const [selected, setSelected] = useState<Times>();
  const day = live.data?.days[0];
  const times = day?.times ?? [];
  const isSelected = ({ nominalMs }: ScheduleTime) =>
    selected !== undefined && selected.fromMs <= Number(nominalMs) && Number(nominalMs) <= selected.toMs;
  const allMs = times.map(({ nominalMs }) => Number(nominalMs));
  const canSelect = mayBackfill(schedule) && times.length > 1;
  const details = (
    <Loaded from={live}>
      {({ timeZone: dayZone }) => (
        <>
          <ol class="day-times" aria-label="Times">
            {times.map((time) => (
              <li key={time.nominalMs} class={toneOf(timeStateOf(time.state))}>
                {canSelect && (
                  <input
                    type="checkbox"
                    aria-label={`Select ${timeOf(time.nominalMs)}`}
                    checked={isSelected(time)}
                    disabled={Number(time.nominalMs) > Date.now()}
                    onChange={() => setSelected(toggledTime(allMs, selected, Number(time.nominalMs)))}
                  />
                )}
                <Time {...time} />
              </li>
            ))}
          </ol>
          {[...new Set(times.flatMap(({ outdated }) => outdated?.message ?? []))].map((message) => (
            <p key={message}>Outdated: {message}.</p>
          ))}
          {day?.states === '' && (
            <small>Of so many times, only the first 100 that have not succeeded are listed.</small>
          )}
          <UncountedRuns runs={day?.uncountedRuns ?? []} />
          {times.length > 0 && dayZone !== timeZone.value && (
            <small>
              The day is in {dayZone}, and its times are shown in {timeZone.value}.
            </small>
          )}
        </>
      )}
    </Loaded>
  );
  return (
    <Panel title={date} summary={live.data && describeDays(live.data.days)} details={details}>
      {day && (
        <BackfillButton
          schedule={schedule}
          period={selected ?? days}
          label={selected ? `Backfill ${counted(times.filter(isSelected).length, 'time')}` : 'Backfill this day'}
        />
      )}
      <a class="button small" href={withBase(withQuery('/jobs', { schedule: schedule.scheduleId, date }))}>
        All its runs
      </a>
    </Panel>
  );
}

function Time({ nominalMs, state: letter, jobId, outdated }: ScheduleTime) {
  const state = timeStateOf(letter);
  const title = `${timeOf(nominalMs)}: ${state ?? 'no run expected'}${outdated ? `, ${outdated.message}` : ''}`;
  const content = (
    <>
      {shortClockOf(nominalMs)} <OutcomeMark state={state ?? 'noRunExpected'} />
    </>
  );
  if (jobId === '') return <span title={state === 'succeeded' ? `${title}, no longer kept` : title}>{content}</span>;
  return (
    <a href={withBase(path`/jobs/${jobId}`)} title={title}>
      {content}
    </a>
  );
}

function BackfillButton({ schedule, period, label }: { schedule: Schedule; period: Period; label: string }) {
  if (!mayBackfill(schedule)) return null;
  return (
    <DialogButton class="small primary" dialog={<BackfillDialog schedule={schedule} period={period} />}>
      {label}
    </DialogButton>
  );
}

interface PanelProps {
  readonly title: string;
  readonly summary: string | undefined;
  readonly details?: Children;
  /** The panel's buttons. */
  readonly children: Children;
}

function Panel({ title, summary, details, children }: PanelProps) {
  const panel = useRef<HTMLElement>(null);
  const hasDetails = details !== undefined && summary !== undefined;
  // In a narrow window the panel is far below the day, where a tap would otherwise seem to do nothing.
  useLayoutEffect(() => {
    if (hasDetails && Number(panel.current?.getBoundingClientRect().top) > innerHeight)
      panel.current?.scrollIntoView({ block: 'nearest' });
  }, [hasDetails]);
  return (
    <section ref={panel} class="stack selection" aria-label={title}>
      <div class="row spread">
        <div class="row" role="status">
          <h3>{title}</h3>
          <span class="muted">{summary}</span>
        </div>
        <div class="row">
          {children}
          <a class="button small" href={withBase(here({ day: undefined, through: undefined }))}>
            Close
          </a>
        </div>
      </div>
      {details}
    </section>
  );
}
