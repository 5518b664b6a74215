// The functions with which the client builds its requests. `libs/job-file` uses them to validate job files without a
// cluster, and the command line to print values. This entry point is not part of the published package.
export { within } from './convert/checks.js';
export { scheduleSpecOf, scheduleSpecToWire } from './convert/schedule.js';
export { specsToWire } from './convert/spec.js';
export { setLimitRequest } from './admin/limits.js';
export { setNotificationRequest } from './admin/notifications.js';
export { setQueueRequest } from './admin/queues.js';
export { detachLargePayloads } from './stored-values/large-payloads.js';
export { detachSurplus, detachUnsendable, type Specs } from './stored-values/surplus-payloads.js';
export { setWorkdaysRequest } from './schedules/workdays.js';
export { writeJson } from './values/write-json.js';
