import type * as Wire from '@synod/wire';

type Words = typeof Wire.ENUM_NAMES;
type WordOf<Name> = {
  [Enum in keyof Words]: {
    [Word in keyof Words[Enum]]: Words[Enum][Word] extends Name ? Word : never;
  }[keyof Words[Enum]];
}[keyof Words];

/**
 * The JSON form of a wire message in HTTP responses: enums are short names, bytes are base64, 64-bit numbers are
 * strings, and unset fields are absent.
 */
export type Json<Value> = Value extends null | `${string}_UNSPECIFIED`
  ? undefined
  : Value extends `${string}_${string}`
    ? WordOf<Value>
    : Value extends Uint8Array
      ? string
      : Value extends object
        ? { readonly [Key in keyof Value]: Json<Value[Key]> }
        : Value;

export type Attempt = Json<Wire.WireAttempt>;
export type AwaitedRun = Json<Wire.WireAwaitedRun>;
export type Backfilled = Json<Wire.WireBackfillScheduleResponse>;
export type BegunSignIn = Json<Wire.WireBeginSignInResponse>;
export type BulkResult = Json<Wire.WireBulkResult>;
export type Calendar = Json<Wire.WireGetCalendarResponse>;
export type CalendarRow = Json<Wire.WireCalendarRow>;
export type CalledJob = JournalEntry['children'][number];
export type Caller = Json<Wire.WireGetCallerResponse>;
export type Cluster = Json<Wire.WireGetClusterStatusResponse>;
export type DayList = Json<Wire.WireListScheduleDaysResponse>;
export type Decision = Json<Wire.WireFiringDecision>;
export type DefinitionChange = Json<Wire.WireDefinitionChange>;
export type Dependents = Json<Wire.WireGetDependentsResponse>;
export type Explanation = Json<Wire.WireExplainJobResponse>;
export type FinishedSignIn = Json<Wire.WireFinishSignInResponse>;
export type Job = Json<Wire.WireJob>;
export type JobCounts = Json<Wire.WireCountJobsResponse>;
export type JobFile = Json<Wire.WireCheckJobFileResponse>;
export type JobList = Json<Wire.WireListJobsResponse>;
export type JobPlan = Json<Wire.WirePlanJobsResponse>;
export type JobSpec = Json<Wire.WireJobSpec>;
export type JobsWithoutKey = Json<Wire.WireJobsWithoutKey>;
export type JournalEntry = Json<Wire.WireJournalEntry>;
export type Limit = Json<Wire.WireLimit>;
export type LimitList = Json<Wire.WireListLimitsResponse>;
export type LimitSettings = Json<Wire.WireLimitSettings>;
export type Line = Json<Wire.WireLogLine>;
export type Lines = Json<Wire.WireGetJobLinesResponse>;
export type MailboxMessage = JournalEntry['messages'][number];
export type Member = Json<Wire.WireMember>;
export type NotKept = Json<Wire.WireNotKept>;
export type NotificationList = Json<Wire.WireListNotificationsResponse>;
export type Outdated = Json<Wire.WireOutdated>;
export type Parameter = Json<Wire.WireParameter>;
export type Parts = Json<Wire.WireParts>;
export type Placement = Json<Wire.WireShowPlacementResponse>;
export type Queue = Json<Wire.WireQueue>;
export type QueueExplanation = Json<Wire.WireExplainQueueResponse>;
export type QueueKey = Json<Wire.WireQueueKey>;
export type QueueKeyList = Json<Wire.WireListQueueKeysResponse>;
export type QueueList = Json<Wire.WireListQueuesResponse>;
export type RateLimit = Json<Wire.WireRateLimit>;
export type RecentRuns = Json<Wire.WireGetRecentRunsResponse>;
export type RefusedDelivery = Json<Wire.WireRefusedDelivery>;
export type Retried = Json<Wire.WireRetryJobResponse>;
export type Run = Json<Wire.WireScheduleRun>;
export type RunList = Json<Wire.WireListScheduleRunsResponse>;
export type Schedule = Json<Wire.WireSchedule>;
export type ScheduleDay = DayList['days'][number];
export type ScheduleList = Json<Wire.WireListSchedulesResponse>;
export type ScheduleSpec = Json<Wire.WireScheduleSpec>;
export type ScheduleTime = ScheduleDay['times'][number];
export type SignInProviderList = Json<Wire.WireListSignInProvidersResponse>;
export type Simulation = Json<Wire.WireSimulatePlacementResponse>;
export type Stats = Json<Wire.WireGetStatsResponse>;
export type StatsPoint = Json<Wire.WireStatsPoint>;
export type Step = Json<Wire.WireStepStatus>;
export type StepTimes = Json<Wire.WireStepTimes>;
export type StuckJobList = Json<Wire.WireListStuckJobsResponse>;
export type TaskRange = Json<Wire.WireTaskRange>;
export type TaskRanges = Json<Wire.WireGetTaskMapResponse>;
export type TimelinePage = Json<Wire.WireGetJobTimelineResponse>;
export type Triggered = Json<Wire.WireTriggerScheduleResponse>;
export type UncountedRun = Json<Wire.WireUncountedRun>;
export type ValueRef = Json<Wire.WireValueRef>;
export type Worker = Json<Wire.WireWorker>;
export type WorkerList = Json<Wire.WireListWorkersResponse>;
