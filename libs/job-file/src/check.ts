// Checks job files with the validation code of the coordinator. That code is large, so it has its own entry point.
export { checkJobFiles, noticeIfValid } from './check/check-job-files.js';
export type { CheckedJobFiles, SubmissionFlags } from './check/check-job-files.js';
export { limitsInOrder } from './check/limit-problems.js';
export { inOrderOfWaits } from './check/wait-problems.js';
