export {
  assignmentToWire,
  attemptRefFromWire,
  attemptRefToWire,
  attemptReportsFromWire,
  attemptReportToWire,
  heartbeatFromWire,
  triesLeft,
  workerHeardFromWire,
  workerHeardToWire,
} from './attempts.js';
export type { AssignedAttempt, WorkerHeard, WorkerLoad } from './attempts.js';
export { compareEventPositions, cursorFromWire, cursorToWire } from './cursor.js';
export type { EventPosition } from './cursor.js';
export { MAX_ITEMS, MAX_TIMES_A_DAY, upstreamsFirst } from '@synod/jobs';
export { conditionDoubts, stepsReadBy } from './condition-doubts.js';
export type { DeclaredParameter } from './condition-doubts.js';
export { conflictText } from './definition-conflicts.js';
export {
  applyDefinitionFromWire,
  deletionOf,
  planDefinitionsFromWire,
  pruneDefinitionFromWire,
} from './definitions.js';
export type { GivenDefinition } from './definitions.js';
export { describeError } from './describe-error.js';
export {
  attemptStates,
  firingOutcomes,
  jobStates,
  nodeKinds,
  overlapPolicies,
  placementVerdicts,
  workerChanges,
} from './enums.js';
export type { DiskState, MemberRole, PlacementVerdict } from './enums.js';
export type { EnumCodec } from './enums.js';
export { CommandRefusedError, ContractError, RequestRefusedError } from './errors.js';
export type { ContractFacts, RequestRefusal } from './errors.js';
export { EVENT_TYPES, eventToWire } from './events.js';
export { checkFenceFromWire, fenceCheckToWire } from './fence.js';
export {
  decodeStateRecord,
  encodeStateChange,
  encodeStateRecord,
  isReleasedCheckpointRecord,
  recordHasSecrets,
} from './checkpoint-codec.js';
export type { EncodedRecord } from './checkpoint-codec.js';
export {
  compareFencingTokens,
  fencingTokenFromString,
  fencingTokenToString,
  fencingTokenToWire,
  integerFromWire,
  unsignedFromWire,
} from './integers.js';
export { addJournalPlaceholders, journalRefs, outputRefs, payloadAndResultRefs, payloadRefs } from './shown-values.js';
export { outdatedToWire } from './outdated.js';
export { jobToWire, summaryOf } from './job-records.js';
export type { ShownJob } from './job-records.js';
export { estimateShownJob, leadingPage, PAGE_MAX_BYTES } from './reply-sizes.js';
export {
  cancelJobFromWire,
  changeJobFromWire,
  jobIdFromWire,
  jobLogsFromWire,
  listJobsFromWire,
  deleteJobFromWire,
  resubmitJobFromWire,
  correctedSpecFromWire,
  retryJobFromWire,
  pageTokenToWire,
  SubmissionReader,
  submitJobFromWire,
  submitJobsFromWire,
  watchEventsFromWire,
} from './job-requests.js';
export type { JobLogsQuery, ListJobsQuery, WatchEventsQuery, WireSubmissionChunk } from './job-requests.js';
export {
  backfillScheduleFromWire,
  calendarFromWire,
  deleteScheduleFromWire,
  listSchedulesFromWire,
  pauseScheduleFromWire,
  previewScheduleFromWire,
  scheduleIdFromWire,
  scheduleSpecToWire,
  scheduleToWire,
  setScheduleFromWire,
  triggerScheduleFromWire,
} from './schedules.js';
export { listScheduleRunsFromWire, recentRunsFromWire, runParamsToWire, runToWire } from './schedule-runs.js';
export type { ScheduleRunsQuery } from './schedule-runs.js';
export type { BackfillQuery, CalendarQuery, PreviewQuery } from './schedules.js';
export { isOnRequest } from './schedule-timing.js';
export type { TimingFields, TimingQuery } from './schedule-timing.js';
export { scheduleTimingFromWire } from './schedule-timing.js';
export { isMaskViolation } from './secrets.js';
export { bundleIdFromWire } from './bundles.js';
export { describeBundleRefusal } from './describe-bundle-refusal.js';
export { newWebhookKey, standardKeyBytes } from './webhook.js';
export { factsOfValue, secretNameFromWire, secretUpdateFromWire } from './named-secrets.js';
export type { SecretUpdate } from './named-secrets.js';
export { setWorkdaysFromWire, workdaysNameFromWire } from './workdays.js';
export { hasMasks, withKeptSecrets } from './kept-secrets.js';
export { jobSpecFromWire, jobSpecToWire, specSizeProblem } from './job-spec.js';
export type { SpecDefaults } from './job-spec.js';
export { specBytes, boundOf, specBytesBound } from './spec-bytes.js';
export {
  CAPACITY_MAX,
  IDEMPOTENCY_KEY_MAX_CHARACTERS,
  KILL_GRACE_MAX_MS,
  LABELS_MAX,
  LOST_AFTER_DEFAULT_MS,
  LOST_AFTER_MAX_MS,
  LOST_AFTER_MIN_MS,
  LOST_ATTEMPTS_MAX,
  OUTPUT_TAIL_MAX_BYTES,
  PAYLOAD_MAX_BYTES,
  RESULT_MAX_BYTES,
  SUBMIT_MAX_JOBS,
  TIMEOUT_MAX_MS,
} from '@synod/wire';
export { LOG_ENTRY_MAX_BYTES, SPEC_MAX_BYTES, SUBMIT_MAX_BYTES } from './limits.js';
export { decodeJobRecords, encodeJobRecords, encodeJobRecordsWithin } from './job-blocks.js';
export { decodeJobJson, encodeJobJson } from './job-json.js';
export {
  decodeCommand,
  decodeCommands,
  encodeCommand,
  encodeCommands,
  isJoined,
  MAX_JOINED_COMMANDS,
  mayBeReports,
  mayBeSubmission,
  stampCommand,
} from './log-codec.js';
export { decodeJobRecord } from './job-record-codec.js';
export {
  ballotFromWire,
  ballotToWire,
  decodePaxosMessage,
  encodePaxosMessage,
  memberSetFromWire,
  memberSetToWire,
} from './paxos.js';
export { showPlacementFromWire, simulatePlacementFromWire } from './placement-requests.js';
export type { ShowPlacementQuery, SimulatePlacementQuery } from './placement-requests.js';
export {
  heldFromHello,
  nodeFromWire,
  nodeToWire,
  registerNodeFromWire,
  setWorkerSchedulingFromWire,
  workerDescriptionFromHello,
  workerToWire,
} from './workers.js';
export {
  pauseQueueFromWire,
  queueNameFromWire,
  queueSettingsToWire,
  queueToWire,
  redriveQueueFromWire,
  resetQueueFromWire,
  resumeQueueFromWire,
  setQueueFromWire,
} from './queues.js';
export {
  accessModeFromWire,
  accessModes,
  auditRecordToWire,
  createTokenFromWire,
  listAuditFromWire,
  tokenIdFromWire,
  tokenToWire,
} from './access.js';
export type { AuditQuery, TokenRequest } from './access.js';
export { jobLinesFromWire } from './job-lines.js';
export type { LinesQuery, StreamName } from './job-lines.js';
export {
  cancelJobsFromWire,
  changeJobsFromWire,
  countJobsFromWire,
  deleteJobsFromWire,
  retryJobsFromWire,
  statsFromWire,
} from './job-sets.js';
export type { CountQuery, Selection, StatsQuery } from './job-sets.js';
export { notificationNameFromWire, notificationSpecFromWire, parseReceiver, shownReceiver } from './notifications.js';
export type { ChatKind } from './notifications.js';
export { resourceProblem } from './demands.js';
export { readStepsAhead } from './job-spec.js';
export { changedValuesFromWire, checkScheduleValues, isMissingValue } from './parameter-values.js';
export { sendMessageFromWire } from './messages.js';
export type { JournalSupport } from './attempts.js';
export { checkSignalName, signalRequestFromWire } from './signals.js';
export type { SignalRequest } from './signals.js';
export { memoryLimitText, moreMemoryAdvice } from './describe-backlog-refusal.js';
export { parameterVariable } from '@synod/jobs';
export { journalWriteBytesBound, journalWritesFromWire } from './journal-writes.js';
export type { ReadJournalWrite } from './journal-writes.js';
export { journalAnswerToWire, journalEntryToWire } from './journals.js';
export { wholeDayNotice } from './awaited-runs.js';
