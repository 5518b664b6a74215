export { bundlesOf, mapBundles } from './bundles/job-bundles.js';
export { handlersOf, mapHandlers } from './bundles/job-handlers.js';
export { jobsIn, packJobFile } from './bundles/pack-job-file.js';
export type { FilePacker } from './bundles/pack-job-file.js';
export { JobFileError } from './job-file-error.js';
export { checkKeys } from './notices/check-keys.js';
export type { JobOrigin } from './notices/finding.js';
export { jobFindings } from './notices/job-findings.js';
export { jobKeyFindings } from './notices/key-findings.js';
export { placeholderInKey, placeholderInSecret } from './notices/key-placeholders.js';
export { missingTargets, missingTargetText, queuesUsedBy } from './notices/missing-targets.js';
export type { MissingTarget } from './notices/missing-targets.js';
export { definitionOf, scheduleErrors } from './notices/schedule-errors.js';
export { endedText, scheduleFindings } from './notices/schedule-findings.js';
export { awaitedSchedules, WaitFindings } from './notices/wait-findings.js';
export { plainName } from './plain-name.js';
export { inOrder, problemAt } from './problems.js';
export type { Place } from './problems.js';
export { isFields } from './read/fields.js';
export type { Fields } from './read/fields.js';
export type { FilePlace } from './read/file-place.js';
export { localSourceOf } from './read/files.js';
export { payloadFileOf } from './read/handlers.js';
export { namesSet, SET_IS_IGNORED } from './read/ignored-set.js';
export { allJobsOf, allStepsOf, includedFilesOf, mapJobs } from './read/inner-jobs.js';
export { FILE_NAME, parseJobFile } from './read/job-file.js';
export type { JobFile } from './read/job-file.js';
export { Notices } from './read/notices.js';
export { outputPath } from './read/outputs.js';
export { placeOfParameter, plainValues, withParameters, withValues } from './read/parameters.js';
export type { ParameterFlags } from './read/parameters.js';
export { Recovery } from './read/recovery.js';
export { placeInSchedule, placeInStep, placesOf } from './read/request-places.js';
export { placeOfStep } from './read/step-places.js';
export { parseIndexes, UnsupportedIndexes } from './values/array-indexes.js';
export { mountText, parseImage, parseMount } from './values/containers.js';
export { engineRunIn, engineRunText } from './values/engine-run.js';
export { InvalidValue } from './values/invalid-value.js';
export { parseAmount, parseCpus, parseSize, parseUlimit, parseUmask, percentOf } from './values/limits.js';
export { shellTask } from './values/shell-text.js';
export { plainDate } from './values/spellings.js';
export { parseStatuses } from './values/statuses.js';
export { anyDelay, parseRate, parseTime } from './values/times.js';
export {
  exportedFile,
  fieldsOf,
  formatRate,
  jobFields,
  limitFields,
  queueFields,
  scheduleFields,
  stepFields,
} from './write/exported-file.js';
export { isKnown } from './write/exported-tasks.js';
export { isExportedFile } from './write/is-exported-file.js';
export { literalKeysOfSchedule } from './write/literal-keys.js';
export { yamlText } from './write/yaml-text.js';
