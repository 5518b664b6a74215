import { useRef, useState } from 'preact/hooks';
import type { ScheduleDay } from '../api/types.js';
import { Icon } from '../components/icon.js';
import { iconOf } from '../components/outcome-mark.js';
import { toneOf } from '../components/tones.js';
import { addDays, datesOf, monthName, monthOf, weekdayOf } from './dates.js';
import { describeDays, describeOtherValues, worstStateOf } from './day-states.js';
import type { Days } from './use-days.js';

const WEEKDAY_INITIALS = ['M', 'T', 'W', 'T', 'F', 'S', 'S'];
const DAYS_BY_KEY: Readonly<Record<string, number>> = {
  ArrowLeft: -1,
  ArrowRight: 1,
  ArrowUp: -7,
  ArrowDown: 7,
  PageUp: -28,
  PageDown: 28,
};

interface Props {
  readonly months: readonly string[];
  /** The months before this one have no runs. A narrow window leaves them out. */
  readonly firstUsedMonth: string;
  readonly days: readonly ScheduleDay[];
  readonly today: string;
  readonly selected: Days | undefined;
  /** Selects one day. */
  readonly select: (date: string) => void;
  /** Selects all days from `start` through `date`. By default, they start at the day that was selected first. */
  readonly extend: (date: string, start?: string) => void;
}

function dateAt({ target }: Event): string | undefined {
  return (target as Element).closest<HTMLElement>('[data-date]')?.dataset['date'];
}

/** Months as on a wall calendar, with one tab stop. Dragging, or Shift with a click or an arrow key, selects a range. */
export function MonthGrid({ months, firstUsedMonth, days, today, selected, select, extend }: Props) {
  const [focused, setFocused] = useState<string>();
  const dragStart = useRef<string | undefined>(undefined);
  const byDate = new Map(days.map((day) => [day.date, day]));
  const isShown = (date: string | undefined) => date !== undefined && months.includes(monthOf(date));
  const tabStop = [focused, selected?.from, today, `${months.at(-1)}-01`].find(isShown);

  const onClick = (event: MouseEvent) => {
    const date = dateAt(event);
    if (date !== undefined) (event.shiftKey ? extend : select)(date);
  };
  const onMouseDown = (event: MouseEvent) => {
    dragStart.current = event.shiftKey ? undefined : dateAt(event);
  };
  const onMouseOver = (event: MouseEvent) => {
    const date = dateAt(event);
    if (event.buttons !== 1) dragStart.current = undefined;
    if (date === undefined || date > today || dragStart.current === undefined) return;
    extend(date, dragStart.current);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const from = dateAt(event);
    const step = DAYS_BY_KEY[event.key];
    if (from === undefined || step === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    const to = addDays(from, step);
    const button = (event.currentTarget as HTMLElement).querySelector<HTMLElement>(`[data-date="${to}"]:enabled`);
    if (button === null) return;
    button.focus();
    if (!event.shiftKey) return;
    extend(to, selected?.from === from || selected?.through === from ? undefined : from);
  };

  const dayButton = (date: string, index: number) => {
    const day = byDate.get(date);
    const state = day && worstStateOf([day]);
    const label = `${index + 1} ${monthName(monthOf(date))}: ${describeDays(day ? [day] : [])}`;
    const hasOthers = day !== undefined && describeOtherValues([day]) !== undefined;
    return (
      <button
        key={date}
        type="button"
        class={state ? `day ${state} ${toneOf(state)}` : 'day'}
        style={index === 0 ? { gridColumnStart: String(weekdayOf(date)) } : undefined}
        data-date={date}
        disabled={date > today}
        tabIndex={date === tabStop ? 0 : -1}
        title={label}
        aria-label={label}
        aria-current={date === today ? 'date' : undefined}
        aria-pressed={selected !== undefined && selected.from <= date && date <= selected.through}
      >
        {state === undefined || state === 'succeeded' ? index + 1 : <Icon name={iconOf(state)} />}
        {hasOthers && <i class="other-values" />}
      </button>
    );
  };
  return (
    <div
      class="months"
      role="group"
      aria-label="Days"
      onClick={onClick}
      onMouseDown={onMouseDown}
      onMouseOver={onMouseOver}
      onKeyDown={onKeyDown}
      onFocusIn={(event) => setFocused(dateAt(event))}
    >
      {months.map((month) => (
        <div key={month} class={month < firstUsedMonth ? 'month unused' : 'month'}>
          <h3>{monthName(month)}</h3>
          {WEEKDAY_INITIALS.map((initial) => (
            <small aria-hidden="true">{initial}</small>
          ))}
          {datesOf(month).map(dayButton)}
        </div>
      ))}
    </div>
  );
}
