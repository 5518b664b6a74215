/**
 * A numbered set of new state machine behaviours. A log command enables the level, so all replicas switch to the new
 * behaviour at the same log position.
 */
export interface FeatureLevel {
  readonly level: number;
  /** The behaviours that this level enables, one short phrase for each. Only people read them. */
  readonly starts: readonly string[];
}

/**
 * All levels that this program supports, in ascending order without gaps. To change what a command does, add a level
 * here and check for it in the handler. A new command or field only declares its level, with `since`. Keep the old
 * behaviour for logs that were written at lower levels.
 *
 * Version 0.1 runs at level 3, version 0.2 at levels 9 to 12, version 0.3 at level 13, version 0.4 at level 14,
 * version 0.5 at level 15, version 0.6 at level 16, version 0.7 at level 17, version 0.8 at level 18, and version 0.9
 * at level 19. "The first 0.2 release" is the one at level 9.
 */
export const FEATURE_LEVELS: readonly FeatureLevel[] = [
  { level: 3, starts: ['jobs, workers, queues, schedules and the embedded node store'] },
  { level: 4, starts: ['finished jobs leave the state at once', 'jobs can be retried from the history'] },
  { level: 5, starts: ['coordinators join and leave', 'a restored group is held until it is released'] },
  {
    level: 6,
    starts: [
      'a job that keeps losing attempts waits between them',
      'a job whose lost attempt never started may always run again',
    ],
  },
  {
    level: 7,
    starts: [
      'a queue never reuses a revision, even after a reset',
      'the state records when a worker was lost',
      'a job records where it comes from',
      'access tokens and the audit log',
      'secrets of jobs',
    ],
  },
  {
    level: 8,
    starts: [
      'notifications',
      'schedules keep their last result, and may be late',
      'workflows, arrays and broadcasts',
      'resources and constraints',
    ],
  },
  { level: 9, starts: ['a large submission goes through the log in slices'] },
  {
    level: 10,
    starts: [
      'scripts, and files that are sent with a job or fetched',
      'containers',
      'prefetching of commands',
      'parameters and dates of runs',
      'sets of working days',
      'incoming webhooks',
      'applying definitions from job files',
      'workflow steps that wait for a signal',
      'clean-up steps in workflows',
      'exact values in conditions',
      'large workflows create their steps over several log entries',
      'retrying only what failed in a workflow, or a corrected workflow',
      'notifications wait as long as their receiver asks',
    ],
  },
  {
    level: 11,
    starts: [
      'prefetching of handler jobs',
      'fair share among queues and limit keys',
      'rates per limit key',
      'caps on the unfinished jobs and the priority of a queue',
      'holding workers for large jobs',
      'unique jobs',
      'snoozing',
    ],
  },
  {
    level: 12,
    starts: [
      'ten million unfinished jobs, within a budget in bytes',
      'work on many jobs is done in slices',
      'alerts about the backlog',
    ],
  },
  {
    level: 13,
    starts: [
      'durable steps',
      'named secrets',
      'deleting jobs',
      'retention by queue',
      'memory limits of coordinators',
      'the work of a command is bounded in bytes',
      'the largest user of a full pool loses its entries first',
      'separate pools for users’ and generated idempotency keys',
      'idempotency keys ignore trace context',
      'dropping the duplicates of a job that has started',
      'warnings about unique keys that merge the jobs of two handlers',
      'polling',
      'workflow steps that are allowed to fail',
      'workflow steps that wait for the run of a schedule',
      'retries that start clean, and from several workflow steps',
      'retries that a handler asks for or rules out',
      'schedules keep their last runs',
      'time zones of schedules that have no timing',
      'runs that move from days off',
      'the runs of a schedule take turns',
      'copies and on-failure jobs keep all inputs of their run',
      'webhooks for Stripe, and a choice of answer to a skipped delivery',
      'refused deliveries are recorded on their schedule',
      'alerts about degraded components',
      'alerts that tell runs apart',
      'at-most-once requests that were never sent run again',
      'losses that a host caused don’t count against the job',
      'attempts that can’t be sent are taken back',
      'a job can be assigned in the log entry that submits it',
      'joined commands in the log',
      'packs of waiting jobs in checkpoints',
      'recovery to the state before a slot',
    ],
  },
  {
    level: 14,
    starts: [
      'large payloads, results and outputs in a value store',
      'messages to a job or a unique key',
      'retries of durable steps',
      'a handler restarts its job with an empty journal',
      'a cancelled handler cleans up, unless the cancellation is forced',
      'journals record which failures were caught, and fingerprints of called jobs',
      'called jobs find their caller after its workflow step or array task was retried',
      'a day with several times has succeeded only when all of them have',
      'waits for schedules that run several times a day, and for ranges of days',
      'runs record the days that they have used, and become outdated when one changes',
      'a day that runs again holds back the workflow steps that depend on it',
      'repairs of downstream runs, and idempotency keys of backfills',
      'a retry can mark workflow steps as succeeded',
      'a retry can correct a run that is not a workflow',
      'a run that is replaced by a duplicate passes its turn on',
      'a workflow’s on-failure command starts without a secret that its steps have lost',
      'one budget for all work of a log entry',
      'queues take turns at firing timers',
      'resetting cluster time, and alerts about a wrong one',
      'a coordinator converts its log to segments at its next start',
    ],
  },
  {
    level: 15,
    starts: [
      'a return is final, and unread messages for a unique key go on to its next job',
      'messages in the value store, and batches of messages that are never cut short',
      'a retried consumer takes turns with the other jobs of its unique key',
      'the runs of a repair are cancelled with the runs that they wait for',
      'a run is outdated by the days of a wait that failed or was skipped',
      'a job cleans up after a timeout or a loss too, after its called jobs, and with more room',
      'values age only while the cluster runs, and adopting a value store starts their retention',
      'a cluster leaves a folder of the value store that a copy of the cluster writes to',
      'cron steps that start at a single value',
      'a restart keeps the submitted payload and the first start',
      'a signal that repeats one of an earlier round is refused',
      'a workflow keeps the stored copy of a result that exceeds its share, and says when values may expire early',
      'an HTTP step fails at once if its body would lack a stored result',
      'items keep their indexes after an allowed failure',
      'a freed slot is refilled in the log entry that frees it',
    ],
  },
  {
    level: 16,
    starts: [
      'new values are encrypted in the value store',
      'timed pauses of queues, and corrected payloads',
      'a finished attempt keeps the last value of its progress',
      'unique keys that stay taken after their job has ended',
      'keep policies of jobs, and limits on how many finished jobs a queue keeps',
      'unique keys that serve only to find their jobs',
      'a declared consumer always passes on the messages for its key',
      'retries and clean-ups wait for handlers that are still running',
      "a clean-up's time stands still while it waits for an attempt",
      'rates with fixed windows, and default rates of queues',
      'workflow steps that watch another step',
      'single sign-on, and callers without a certificate',
      'jobs in Kubernetes pods',
    ],
  },
  {
    level: 17,
    starts: [
      'providers for people or for programs',
      'a session that began with an unknown claim ends when an earlier rule changes',
      'a revocation of sessions follows the issuer and the subject',
      'whatever undoes or replaces a stopped handler waits until the handler has returned',
      'the successors of a caller wait for the called jobs that outlive it',
      'a duplicate can cancel the started job of its unique key',
      'a tenth of the room for reserved keys stays for other queues',
      'small values that are uploaded together share one object',
      'the reply to a cancellation says whether it has ended the waits for stopped handlers',
      'prefetched attempts are recalled, and one that was given back leaves no trace',
      'a prefetched job keeps its revision, and does not start its parent, until it has started',
      'the overlap policy skipIfPending, a maximum number of runs of a schedule, and snoozes that give a job back',
      'jobs and steps can have an alias',
      "a change can clear the output of a job's finished attempts",
      'the attempt of a pod that Kubernetes has stopped waits for the reason, and only a disruption is a free loss',
      "a pod's start deadline stands still behind a quota, and begins again after a disruption",
    ],
  },
  {
    level: 18,
    starts: [
      'a write takes effect once, however often it is sent',
      'jobs that were lost together return at different times',
      'a limit key can have its own limits, and can be paused',
      'a step can be a workflow',
      'a redriven run that keeps no work is not outdated by earlier changes of its days',
      'handlers can use start, select, cancelCall, publish and patched',
      "a run's wait for a stopped handler ends with that handler, even if older runs are active",
    ],
  },
  {
    level: 19,
    starts: [
      'a running handler worker keeps its id when the access mode changes',
      'approvals inside nested workflows that are asked again one by one',
      'a run remembers the keys of the signals for its items and inner steps',
      'a fan-out takes only a share of the backlog',
      'revisions that tell apart the jobs of one step, and a step that has no job yet',
      'a redrive counts lost progress and expired values',
      'jobs that have lost many attempts are kept apart from other jobs',
      "users' idempotency keys are refused for lack of room, and never dropped",
      'dead letters keep their files while there is room',
      'a result in which a secret was masked is not handed on',
      'a step that looks for the exit status of a failed step in its result fails',
      'a condition on the status or state of a failed step is decided, or fails its step',
      'a step that would send a truncated response, or names its file, fails',
      'a backfill is accepted or refused whole, and a trigger without room is refused',
      'missed runs wait as backfilled runs do',
      'older code starts no step of a job that has just taken a patch',
      'a resent bulk action goes on where its earlier try stopped',
      'a wait can win a race against a durable step',
      'a handler can have as many calls open as it may start',
      'a submission is not merged into a job of another handler',
      'named limits, which span queues',
      'descriptions of schedules, jobs and steps',
      'prefetching of workflow steps',
      'a job that fails with an expected error raises no alert, and is no dead letter',
      'alerts name the handler, the name and the limit key of their job',
      'a near miss of an unquoted value fails a condition, and an empty result equals ""',
    ],
  },
];

/** The feature level of a new cluster, before any `setFeatureLevel` command. */
export const FIRST_FEATURE_LEVEL = 3;

/**
 * The feature level from which most finished jobs are removed from the replicated state as soon as they finish. They
 * are then kept only in the on-disk job history.
 */
export const SETTLED_JOBS_LEAVE_LEVEL = 4;

/** The feature level from which coordinators can join and leave a running cluster. */
export const MEMBERS_CHANGE_LEVEL = 5;

/**
 * The feature level that adds two rules for attempts that are lost, for example when their worker dies. First, a job
 * that keeps losing attempts waits before each retry. Second, a job may always run again if its lost attempt had never
 * started.
 */
export const LOSS_BACK_OFF_LEVEL = 6;

/** The feature level from which the wait after a repeated loss has jitter. */
export const LOSS_JITTER_LEVEL = 18;

/**
 * The feature level from which a queue's revision number comes from a cluster-wide counter. With that counter, a queue
 * never reuses a revision number, even after its settings are reset.
 */
export const REVISIONS_RISE_LEVEL = 7;

/**
 * The feature level from which the cluster records when it lost contact with a worker, and how many jobs that affected.
 */
export const WORKER_LOSS_LEVEL = 7;

/** The feature level from which access tokens can be created, and log commands record which user or token sent them. */
export const ACCESS_LEVEL = 7;

/** The feature level from which notifications exist and schedules keep their last result. */
export const NOTIFICATIONS_LEVEL = 8;

/** The feature level from which a large submission may be written to the log as several commands. */
export const STAGING_LEVEL = 9;

/** The feature level that corrects how workflows and arrays are decided, and adds scripts. */
export const WORKFLOW_CORRECTIONS_LEVEL = 10;

/** The feature level from which handler jobs may be prefetched, like commands. */
export const HANDLER_PREFETCH_LEVEL = 11;

/** The feature level from which an `atMostOnce` job runs again if its HTTP request did not get past the proxy. */
export const UNSENT_REQUESTS_LEVEL = 13;

/** The feature level from which a cluster can be frozen by a recovery that left out log entries. */
export const RECOVERY_HOLD_LEVEL = 13;

/** The feature level that lets many teams share a cluster: fair share, room for large jobs, unique jobs and snoozing. */
export const SHARING_LEVEL = 11;

/**
 * The feature level from which a cluster holds ten million unfinished jobs, within a budget in bytes, and works through
 * them in small slices.
 */
export const LARGE_BACKLOG_LEVEL = 12;

/** The feature level from which the work of one command is bounded in bytes, and not only in the number of jobs. */
export const SIZE_BOUNDS_LEVEL = 13;

/** The feature level from which the state names the last runs of each schedule, and keeps their bundles. */
export const KEPT_RUNS_LEVEL = 13;

/**
 * The feature level from which the largest user of a full pool loses its oldest entries. Below this level, the oldest
 * entries of all are lost.
 */
export const FAIR_POOLS_LEVEL = 13;

/** The feature level from which users' idempotency keys and generated keys have a pool each, shared fairly by queues. */
export const KEY_POOLS_LEVEL = 13;

/** The feature level from which a reserved key records its queue, and one queue can't take all room for such keys. */
export const RESERVATION_SHARES_LEVEL = 17;

/** The feature level from which a retry inherits nothing from an earlier stop, and can start at several steps. */
export const CLEAN_RETRIES_LEVEL = 13;

/** The feature level from which the cluster keeps named secrets. */
export const NAMED_SECRETS_LEVEL = 13;

/** The feature level from which a degraded component of a coordinator raises an alert. */
export const COMPONENT_ALERTS_LEVEL = 13;

/** The feature level from which alerts say what a run is for, and only a success for the same purpose ends them. */
export const RUN_ALERTS_LEVEL = 13;

/** The feature level from which the leader puts the voters' memory limits into the log. */
export const MEMORY_LIMITS_LEVEL = 13;

/** The feature level from which trace context doesn't count when a repeated idempotency key is compared. */
export const UNTRACED_KEYS_LEVEL = 13;

/** The feature level from which the reply to a submission says if a unique key merged the jobs of two handlers. */
export const HANDLER_CONFLICTS_LEVEL = 13;

/**
 * The feature level from which copies and `onFailure` jobs keep the schedule and the scheduled time of their run, and
 * an `onFailure` command inherits the environment of the command that failed.
 */
export const CARRIED_INPUTS_LEVEL = 13;

/** The feature level from which the regular runs of a schedule take turns with its backfills, retries and copies. */
export const RUN_TURNS_LEVEL = 13;

/** The feature level from which schedules remember which days have succeeded, and steps can wait for them. */
export const RUN_WAITS_LEVEL = 13;

/** The feature level from which a worker can report that its host, and not the job, caused the loss of an attempt. */
export const HOST_LOSSES_LEVEL = 13;

/** The feature level from which a coordinator takes back an attempt that it can't send to its worker. */
export const UNDELIVERED_ATTEMPTS_LEVEL = 13;

/** The feature level from which a handler can ask for a retry, choose its delay, or rule it out. */
export const RETRY_ADVICE_LEVEL = 13;

/** The feature level from which a job can be assigned in the log entry that submits it. */
export const ASSIGN_ON_SUBMISSION_LEVEL = 13;

/** The feature level from which a report can carry the assignments for the slots that it frees. */
export const REFILL_LEVEL = 15;

/** The feature level from which the log may hold joined commands, which older coordinators can't read. */
export const JOINED_COMMANDS_LEVEL = 13;

/** The feature level from which cluster time can be set back, and a wrong cluster time raises an alert. */
export const TIME_RESET_LEVEL = 14;

/** The feature level from which a checkpoint stores waiting jobs as packs, which older coordinators can't read. */
export const STORED_PACKS_LEVEL = 13;

/** From this level on, a handler can record steps and waits in its job's journal. */
export const DURABLE_STEPS_LEVEL = 13;

/** The feature level from which a workflow's `onFailure` command starts without a secret that its steps have lost. */
export const LOST_SECRETS_LEVEL = 14;

/** The feature level from which a run that is replaced by a duplicate passes its turn on to the next run. */
export const REPLACED_RUNS_LEVEL = 14;

/** The feature level from which all work of a log entry has one budget, and queues take turns at firing timers. */
export const ENTRY_BUDGET_LEVEL = 14;

/** The feature level from which journals have messages, restarts, retries of steps and clean-ups. */
export const JOURNALS_V2_LEVEL = 14;

/** The feature level from which a restart remembers how its job began, and which signals the job has used. */
export const ROUNDS_LEVEL = 15;

/** The feature level from which a loop over another step's items skips those that failed, and renumbers nothing. */
export const SKIPPED_ITEMS_LEVEL = 15;

/**
 * The feature level from which a job also cleans up after a failure that its handler couldn't catch. A clean-up then
 * waits for the called jobs and has extra room, and no retry keeps the steps that it may have undone.
 */
export const FULL_CLEAN_UPS_LEVEL = 15;

/** The feature level from which workers list their stopped handlers, and waiting costs a clean-up none of its time. */
export const STOPPED_HANDLERS_LEVEL = 16;

/** The feature level from which every job that undoes or replaces a stopped handler waits for that handler. */
export const SUCCESSORS_WAIT_LEVEL = 17;

/** The feature level from which a finished attempt keeps the last value of its progress. */
export const PROGRESS_VALUES_LEVEL = 16;

/** The feature level from which payloads, results and outputs may be in a value store. */
export const VALUES_LEVEL = 14;

/** The feature level from which a report may have a stored copy of its result, and a parent records unkept values. */
export const RESULT_COPIES_LEVEL = 15;

/** The feature level from which an HTTP step fails without a job if its body would lack a stored result. */
export const WHOLE_REQUESTS_LEVEL = 15;

/** The feature level from which neither a jump of the time nor an adoption shortens the retention of values. */
export const VALUE_RETENTION_LEVEL = 15;

/** The feature level from which new values are encrypted, because every coordinator can decrypt them. */
export const ENCRYPTED_VALUES_LEVEL = 16;

/** The feature level from which small values that are uploaded together share one object. */
export const SHARED_OBJECTS_LEVEL = 17;

/** The feature level from which unread messages don't restart a job, and retried consumers share their unique key. */
export const FINAL_RETURNS_LEVEL = 15;

/** The feature level from which a message's data may be in the value store, and a `receive` takes its whole batch. */
export const STORED_MESSAGES_LEVEL = 15;

/** The feature level from which a day with several times has succeeded only when all of them have. */
export const DAY_TIMES_LEVEL = 14;

/** The feature level from which a run records the days that it has used, and a day that runs again holds steps back. */
export const OUTDATED_RUNS_LEVEL = 14;

/** The feature level from which the runs of a repair are cancelled with the runs that they wait for. */
export const CANCELLED_REPAIRS_LEVEL = 15;

/** The feature level from which a run records the days of a wait that failed or was skipped. */
export const UNMET_WAITS_LEVEL = 15;

/** The feature level from which every coordinator can parse a cron step after a single value, such as `5/15`. */
export const CRON_STEP_FROM_VALUE_LEVEL = 15;

/** The feature level from which a retry can mark steps as succeeded, and can correct a run that is not a workflow. */
export const RETRY_REPAIRS_LEVEL = 14;

/** The feature level from which a worker can register and ask for no jobs in one command. */
export const DRAINING_HELLO_LEVEL = 16;

/** The feature level from which people and programs can sign in, and a command can say that its caller needs a token. */
export const SSO_LEVEL = 16;

/** The feature level from which a provider is for people or for programs, and a revocation follows a user's subject. */
export const SSO_USERS_LEVEL = 17;

/** The feature level from which prefetched attempts are recalled, and one that was given back leaves no trace. */
export const RECALLS_LEVEL = 17;

/** The feature level from which a snoozed attempt records that its worker gave the job back without starting it. */
export const PENDING_RUNS_LEVEL = 17;

/** The feature level from which launchers run jobs in Kubernetes pods. */
export const PODS_LEVEL = 16;

/** The feature level from which the attempt of a pod that Kubernetes has stopped waits for a launcher to say why. */
export const POD_REASONS_LEVEL = 17;

/** The feature level from which a pod's start deadline stands still while the pod waits for room in a quota. */
export const POD_QUOTAS_LEVEL = 17;

/** The feature level from which a write can have an identity, so that it takes effect once however often it is sent. */
export const WRITE_IDENTITIES_LEVEL = 18;

/** The feature level from which a limit key can have limits of its own, and can be paused. */
export const KEY_SETTINGS_LEVEL = 18;

/** The feature level from which a step can be a workflow. */
export const NESTED_WORKFLOWS_LEVEL = 18;

/** The feature level that adds `start`, `select`, `cancelCall`, `publish` and `patched` to durable steps. */
export const JOURNALS_V3_LEVEL = 18;

/** The feature level from which a redriven run takes its uses of days again, as a retried run does. */
export const REDRIVE_RELEASES_USES_LEVEL = 18;

/** The feature level from which a stopped handler's end wakes every run that waits for it, and not only the oldest. */
export const ALL_RUNS_WAKE_LEVEL = 18;

/** The feature level from which a running handler worker keeps its id when the cluster's access mode changes. */
export const WORKER_TOKEN_CHANGE_LEVEL = 19;

/** The feature level from which a retry can ask an approval inside a nested workflow again, and keep the steps before it. */
export const INNER_APPROVALS_LEVEL = 19;

/** The feature level from which the outermost job remembers the keys of the signals for its waits, items and inner steps. */
export const RUN_SIGNAL_KEYS_LEVEL = 19;

/** The feature level from which arrays, steps with items and nested workflows take only a share of the backlog. */
export const FAN_OUT_SHARE_LEVEL = 19;

/** The feature level from which a child job's revisions are above those of its waiting step and of its earlier jobs. */
export const CHILD_REVISIONS_LEVEL = 19;

/** The feature level from which a redrive counts the jobs that it leaves out for lost progress or expired values. */
export const REDRIVE_REASONS_LEVEL = 19;

/** The feature level from which a job that has lost many attempts shares its worker only with a few such jobs. */
export const ISOLATION_LEVEL = 19;

/** The feature level from which a job with a limit key can be prefetched, unless a limit applies to that key. */
export const KEY_PREFETCH_LEVEL = 19;

/** The feature level from which workflow steps can be prefetched, and all parents of a child job have a say in that. */
export const STEP_PREFETCH_LEVEL = 19;

/** The feature level from which Celery workers take their queues in turn, and prefetch in that order. */
export const QUEUE_TURNS_LEVEL = 19;

/** The feature level from which a user's idempotency key is never dropped, and new keys are refused instead. */
export const LASTING_KEYS_LEVEL = 19;

/** The feature level from which the bundles of dead letters outlast their retention. */
export const DEAD_LETTER_FILES_LEVEL = 19;

/** The feature level from which the cluster records that a secret was masked in a result, and withholds that result. */
export const MASKED_RESULTS_LEVEL = 19;

/** The feature level from which a step fails if it looks for an exit status in a result that has no such field. */
export const EXIT_STATUS_PATHS_LEVEL = 19;

/** The feature level from which a backfill is accepted or refused whole, and a trigger without room is refused. */
export const WHOLE_BACKFILLS_LEVEL = 19;

/** The feature level from which the cluster remembers the jobs that a bulk action has changed, for its later tries. */
export const RESUMED_BULK_LEVEL = 19;

/** The feature level from which the catch-up policies `all` and `window` lose no missed time to the overlap policy. */
export const MISSED_RUNS_LEVEL = 19;

/** The feature level from which a journal records whether a step or the wait beside it has ended first. */
export const RACED_WAITS_LEVEL = 19;

/** The feature level from which started calls take only the room for their outcomes from a journal. */
export const OPEN_CALLS_LEVEL = 19;

/** The feature level from which a submission is refused if it would be merged into a job of another handler. */
export const OTHER_HANDLERS_LEVEL = 19;

/** The feature level from which several queues can share a named limit. */
export const NAMED_LIMITS_LEVEL = 19;

/** The feature level from which a worker can report an error as expected. */
export const EXPECTED_ERRORS_LEVEL = 19;

/** The feature level from which an alert has the handler, the name and the limit key of its job. */
export const ALERT_NAMES_LEVEL = 19;

/** The feature level from which a step fails if a near miss, such as `True` for `true`, would decide its condition. */
export const NEAR_MISSES_LEVEL = 19;

/** The feature level from which a condition on the status or state of a failed step is decided, or fails its step. */
export const FAILED_SOURCES_LEVEL = 19;

/** The feature level from which a step fails if it would send a truncated response, or names its file. */
export const TRUNCATED_RESULTS_LEVEL = 19;

/** The feature level from which a journal shows whether an entry has followed a true answer of `patched`. */
export const PENDING_PATCHES_LEVEL = 19;

/** The feature level from which schedules, jobs and steps can have a description. */
export const DESCRIPTIONS_LEVEL = 19;

/** The feature level from which a retried run waits for its turn in its schedule before it cleans up. */
export const CLEAN_UP_TURNS_LEVEL = 19;

/** The feature level from which retried called jobs wait while their caller awaits its turn or its unique key. */
export const HELD_CALLS_LEVEL = 19;

/**
 * The lowest feature level at which a coordinator serves, which is that of version 0.8. Below it, a coordinator only
 * replays the log, replicates it and raises the level.
 */
export const MIN_SERVING_LEVEL = 18;

/** The highest feature level that this program supports. */
export const MAX_FEATURE_LEVEL = 19;
