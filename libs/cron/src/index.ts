export { CronError, timingFieldOf } from './cron-error.js';
export type { CronErrorFacts } from './cron-error.js';
export { dateAt, formatTiming, KeptTimes, nominalTimes, parseTiming, previewTimes } from './nominal-times.js';
export { isDate, readPeriod, readTime, TimeError } from './time-text.js';
export type { Period } from './time-text.js';
export { momentsAt, offsetMsAt } from './zone-clock.js';
export { DST_RULES } from './timing.js';
export type { CronTiming, DstRule, IntervalTiming, Timing } from './timing.js';
export { WorkingDays } from './working-days.js';
