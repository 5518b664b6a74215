export { CronError, timingFieldOf } from './cron-error.js';
export { hasMoreTimesADay } from './times-a-day.js';
export {
  dateAt,
  formatTiming,
  isNeverDue,
  KeptTimes,
  nominalTimes,
  parseTiming,
  previewTimes,
} from './nominal-times.js';
export { MovedTimes } from './moved-times.js';
export { isDate, readPeriod, readTime, TimeError } from './time-text.js';
export type { Period } from './time-text.js';
export { momentsAt, offsetMsAt } from './zone-clock.js';
export { DST_RULES } from './timing.js';
export type { CronTiming, DstRule, IntervalTiming, Timing, ZonedTimes } from './timing.js';
export { WorkingDays } from './working-days.js';
