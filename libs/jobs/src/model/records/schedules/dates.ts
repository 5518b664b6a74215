// Arithmetic on dates such as `2026-12-20`. Dates sort as texts.

const DAY_MS = 86_400_000;
/** No time zone is further ahead of UTC. */
const MAX_ZONE_OFFSET_MS = 14 * 3_600_000;
const DAYS_IN_MONTHS = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** Returns the date that is `days` later, or earlier if `days` is negative. Takes one step for each month between. */
export function addDays(date: string, days: number): string {
  let year = Number(date.slice(0, -6));
  let month = Number(date.slice(-5, -3));
  let day = Number(date.slice(-2)) + days;
  if (day >= 1 && day <= daysInMonth(year, month)) return date.slice(0, -2) + padded(day, 2);
  while (day < 1) {
    [year, month] = month === 1 ? [year - 1, 12] : [year, month - 1];
    day += daysInMonth(year, month);
  }
  while (day > daysInMonth(year, month)) {
    day -= daysInMonth(year, month);
    [year, month] = month === 12 ? [year + 1, 1] : [year, month + 1];
  }
  return `${padded(year, 4)}-${padded(month, 2)}-${padded(day, 2)}`;
}

/** Like `addDays(date, 1)`, but faster on most days. */
export function nextDate(date: string): string {
  const day = Number(date.slice(8));
  return day < 28 ? date.slice(0, 8) + padded(day + 1, 2) : addDays(date, 1);
}

/** Returns the dates from `firstDate` through `lastDate`, which must not be earlier. */
export function datesFrom(firstDate: string, lastDate: string): string[] {
  const dates = [firstDate];
  let date = firstDate;
  while (date < lastDate) {
    date = nextDate(date);
    dates.push(date);
  }
  return dates;
}

/** Returns the last day of the date's month. */
export function endOfMonth(date: string): string {
  return date.slice(0, 8) + daysInMonth(Number(date.slice(0, 4)), Number(date.slice(5, 7)));
}

export function utcDateAt(timeMs: number): string {
  return addDays('1970-01-01', Math.floor(timeMs / DAY_MS));
}

/** Formats a time to the minute, as in `2026-12-20 06:30 UTC`. */
export function utcTimeAt(timeMs: number): string {
  const minutes = Math.floor((timeMs % DAY_MS) / 60_000);
  return `${utcDateAt(timeMs)} ${padded(Math.floor(minutes / 60), 2)}:${padded(minutes % 60, 2)} UTC`;
}

/** Whether the date had begun in some time zone at `timeMs`. False without a time. */
export function mayHaveBegunBy(date: string, timeMs: number | undefined): boolean {
  return timeMs !== undefined && date <= utcDateAt(timeMs + MAX_ZONE_OFFSET_MS);
}

function daysInMonth(year: number, month: number): number {
  const isLeapYear = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return month === 2 && isLeapYear ? 29 : (DAYS_IN_MONTHS[month - 1] ?? 31);
}

function padded(value: number, digits: number): string {
  return String(value).padStart(digits, '0');
}
