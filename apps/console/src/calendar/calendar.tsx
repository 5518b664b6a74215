import { withBase } from '../api/public-url.js';
import type { Schedule, ScheduleDay } from '../api/types.js';
import { mayBackfill } from '../backfill/backfill-dialog.js';
import { Card, Loaded } from '../components/layout.js';
import { OutcomeMark } from '../components/outcome-mark.js';
import { zoneOf } from '../schedules/schedule-text.js';
import { here, navigate, parameter, replaceAddress } from '../shell/router.js';
import { counted, number } from '../text/format.js';
import { addMonths, dateIn, isDate, lastDateOf, monthOf } from './dates.js';
import { countTimes, describeDays, describeOtherValues, needsRepair, worstStateOf } from './day-states.js';
import { MonthGrid } from './month-grid.js';
import { SelectedDay, SelectedDays } from './selection.js';
import { useDays, type Days } from './use-days.js';

const MONTHS_A_PAGE = 12;
/** A schedule without older runs shows only this many months, which fill one row of a wide window. */
const MIN_MONTHS = 6;
const MAX_LISTED_DAYS = 5;
/** A year is the most expensive read of the page, so a busy schedule reloads it rarely. */
const BUSY_MS = 15_000;

/**
 * A year of a schedule's days, each in the state of its worst time. The URL's parameters `day` and `through` hold the
 * selection, and `month` is the last month shown.
 */
export function Calendar({ schedule }: { schedule: Schedule }) {
  const today = dateIn(zoneOf(schedule.spec), Date.now());
  const lastMonth = lastShownMonth(monthOf(today));
  const firstMonth = addMonths(lastMonth, 1 - MONTHS_A_PAGE);
  const live = useDays(schedule.scheduleId, { from: `${firstMonth}-01`, through: lastDateOf(lastMonth) }, BUSY_MS);
  const selected = selectedDays();
  const pageLink = (text: string, month: string) => (
    <a class="button small" href={withBase(here({ month, day: undefined, through: undefined }))}>
      {text}
    </a>
  );
  const actions = (
    <>
      {pageLink('Earlier year', addMonths(lastMonth, -MONTHS_A_PAGE))}
      {lastMonth < monthOf(today) && pageLink('Later year', addMonths(lastMonth, MONTHS_A_PAGE))}
    </>
  );
  return (
    <Card title="Calendar" actions={actions}>
      <Loaded from={live}>
        {({ days, timeZone }) => (
          <>
            <Summary days={days} />
            <MonthGrid
              {...shownMonths(lastMonth, days, selected)}
              days={days}
              today={today}
              selected={selected}
              select={select}
              extend={extend}
            />
            {selected === undefined && (
              <small>
                Days are in {timeZone}. Select one to see its times
                {mayBackfill(schedule) && ', or several to backfill them: drag, or hold Shift'}.
              </small>
            )}
            {selected && selected.from !== selected.through && (
              <SelectedDays schedule={schedule} selected={selected} days={days} />
            )}
            {selected && selected.from === selected.through && (
              <SelectedDay key={selected.from} schedule={schedule} date={selected.from} />
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}

function selectedDays(): Days | undefined {
  const day = parameter('day');
  const other = parameter('through');
  if (!isDate(day)) return undefined;
  const end = isDate(other) ? other : day;
  return day <= end ? { from: day, through: end } : { from: end, through: day };
}

function select(date: string): void {
  navigate(here({ day: date, through: undefined }));
}

function extend(date: string, start = parameter('day')): void {
  if (isDate(start)) replaceAddress(here({ day: start, through: date }));
  else select(date);
}

/** The month that the URL names. Without one, it is the present month, unless that would leave out the selected day. */
function lastShownMonth(thisMonth: string): string {
  const named = parameter('month');
  if (isDate(`${named}-01`)) return named < thisMonth ? named : thisMonth;
  const day = parameter('day');
  let month = thisMonth;
  while (isDate(day) && monthOf(day) <= addMonths(month, -MONTHS_A_PAGE)) month = addMonths(month, -MONTHS_A_PAGE);
  return month;
}

function shownMonths(lastMonth: string, days: readonly ScheduleDay[], selected: Days | undefined) {
  const firstUsed = days.find((day) => (worstStateOf([day]) ?? describeOtherValues([day])) !== undefined);
  const [firstUsedMonth = lastMonth] = [firstUsed?.date, selected?.from, lastMonth]
    .flatMap((date) => (date === undefined ? [] : monthOf(date)))
    .sort();
  const length = firstUsedMonth > addMonths(lastMonth, -MIN_MONTHS) ? MIN_MONTHS : MONTHS_A_PAGE;
  return { firstUsedMonth, months: Array.from({ length }, (_, index) => addMonths(lastMonth, index + 1 - length)) };
}

/** Counts the times in each state, which also explains the marks, and links to the newest days that need a repair. */
function Summary({ days }: { days: readonly ScheduleDay[] }) {
  const counts = countTimes(days);
  const bad = days.filter((day) => needsRepair(worstStateOf([day]))).toReversed();
  const others = describeOtherValues(days);
  if (counts.length === 0 && others === undefined) return <p class="muted">No runs in these months.</p>;
  return (
    <div class="row spread">
      <p class="row legend state-counts">
        {counts.map(({ state, count }) => (
          <span key={state}>
            <span aria-hidden="true">
              <OutcomeMark state={state} />
            </span>{' '}
            {number(count)} {state}
          </span>
        ))}
        {others && (
          <span>
            <i class="other-values" /> {others}. Such runs don’t count for their day.
          </span>
        )}
      </p>
      {bad.length > 0 && (
        <p class="row">
          <strong>{counted(bad.length, 'day')} to repair:</strong>
          {bad.slice(0, MAX_LISTED_DAYS).map((day) => (
            <a
              key={day.date}
              class="whole"
              href={withBase(here({ day: day.date, through: undefined }))}
              title={describeDays([day])}
            >
              {day.date}
            </a>
          ))}
          {bad.length > MAX_LISTED_DAYS && <span class="muted">and earlier</span>}
        </p>
      )}
    </div>
  );
}
