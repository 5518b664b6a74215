// The limits and defaults of requests, shared by coordinators, workers, the client library and the CLI. Raising a limit
// costs memory and log space on every coordinator. Lowering a limit rejects requests that older clients may send.

const KIB = 1024;
const MIB = 1024 * KIB;

/** The maximum size of a process's stdin, and of a handler's payload that is not in the value store. */
export const PAYLOAD_MAX_BYTES = 256 * KIB;

/** The maximum size of a result that is not in the value store. */
export const RESULT_MAX_BYTES = 64 * KIB;

/** The maximum size of the JSON value in a handler's progress. */
export const PROGRESS_VALUE_MAX_BYTES = 4 * KIB;

/** A larger job is not attached to its events. */
export const EVENT_JOB_MAX_BYTES = MIB;

/** The maximum size of a payload or a result in the value store. */
export const VALUE_MAX_BYTES = 64 * MIB;
/** The most data in one message of a value's upload or download. */
export const VALUE_CHUNK_MAX_BYTES = MIB;
/** The most values in one call of UploadValues. They share an object, which stays as long as any of them is needed. */
export const VALUE_BATCH_MAX_VALUES = 256;
/** The most data in one call of UploadValues. As JSON, it stays below the 1 MiB that proxies commonly allow. */
export const VALUE_BATCH_MAX_BYTES = 512 * KIB;
/** The most that the stored results of earlier steps may take together, because a step gets all of them in memory. */
export const EARLIER_RESULTS_MAX_BYTES = 256 * MIB;
/** A step result of this size stays in the journal however full that is, because its reference would be no smaller. */
export const ALWAYS_INLINE_BYTES = 64;
/** The maximum number of paths in a command's `outputs`. */
export const OUTPUTS_MAX = 32;
/** The maximum length of a path in a command's `outputs`. */
export const OUTPUT_PATH_MAX_BYTES = KIB;
/** The maximum size of all outputs of one attempt. */
export const OUTPUTS_MAX_BYTES = 5 * 1024 * MIB;

/**
 * How much of the end of stdout, and of stderr, a worker's report on an attempt may include. Earlier output is cut off.
 */
export const OUTPUT_TAIL_MAX_BYTES = 16 * KIB;

/** How much output a job's attempts may keep together when their output is cleared. */
export const KEPT_OUTPUT_MAX_BYTES = 256 * KIB;

/**
 * The maximum length of a human-readable message, such as a cancellation reason. A longer message in a worker's report
 * is truncated.
 */
export const MESSAGE_MAX_CHARACTERS = 2_000;

/** The maximum number of jobs in one SubmitJobs call. */
export const SUBMIT_MAX_JOBS = 10_000;

/** The maximum number of steps in a workflow. */
export const STEPS_MAX = 10_000;
/** The largest array whose results are collected. The state machine has the same number as `MAX_ITEMS`. */
export const WORKFLOW_ITEMS_MAX = 10_000;
/** How many levels of workflows a workflow may have below it. */
export const NESTING_MAX_LEVELS = 2;
/** How many items run at once in a step whose items are workflows, unless the step sets `maxRunning`. */
export const WORKFLOW_ITEMS_RUNNING_DEFAULT = 32;
/** The most steps that the nested workflows of one definition may have together, in all the items that run at once. */
export const INNER_STEPS_UNDER_WAY_MAX = 10_000;
/** The maximum total number of dependencies between a workflow's steps. */
export const NEEDS_MAX = 100_000;
export const STEP_NAME_MAX_CHARACTERS = 64;
export const ARRAY_MAX_SIZE = 1_000_000;
/**
 * The most named resources that a job may request. The same limit applies to the number of the job's constraints on
 * worker labels.
 */
export const DEMANDS_MAX = 16;
export const GPUS_MAX = 1_024;

/** Clients of 0.8 add this required worker label to a job with child jobs, resources or constraints. It is ignored. */
export const NEEDS_PARTS_LABEL = '!parts';

/**
 * The maximum number of labels in one set. It applies separately to a job's labels, its required worker labels, and a
 * node's labels.
 */
export const LABELS_MAX = 64;
export const LABEL_NAME_MAX_CHARACTERS = 128;
export const LABEL_VALUE_MAX_CHARACTERS = 256;
/** The longest description of a schedule, a job or a step. */
export const DESCRIPTION_MAX_CHARACTERS = 1_024;

export const QUEUE_NAME_MAX_CHARACTERS = 64;
export const DEFAULT_QUEUE = 'default';

export const HANDLER_NAME_MAX_CHARACTERS = 128;
/** The maximum number of handlers that one worker registers. */
export const HANDLERS_MAX = 1_000;
/** The maximum number of optional features that one worker lists. */
export const WORKER_FEATURES_MAX = 64;

/** The maximum length of a worker id or a node id. */
export const NODE_ID_MAX_CHARACTERS = 128;
/** Leaves room for the longest name of a child job: a job id, and a step's name and an index at each of three levels. */
export const JOB_ID_MAX_CHARACTERS = 320;
export const IDEMPOTENCY_KEY_MAX_CHARACTERS = 256;
/** The maximum length of a submission's `submitter` field, such as `anna@web1`. */
export const SUBMITTER_MAX_CHARACTERS = 256;
/** The maximum length of a submission's `file` field, which names the job file. */
export const SOURCE_FILE_MAX_CHARACTERS = 1_024;
export const PLACEMENT_KEY_MAX_CHARACTERS = 256;
export const VERSION_MAX_CHARACTERS = 128;
export const ADDRESS_MAX_CHARACTERS = 300;

/** The maximum size of a path (`command`, `cwd`): Linux's PATH_MAX. */
export const PATH_MAX_BYTES = 4_096;
/** The maximum size of one argument or environment entry: Linux's MAX_ARG_STRLEN, minus the terminating zero byte. */
export const ARGUMENT_MAX_BYTES = 128 * KIB - 1;
export const ARGUMENTS_MAX = 10_000;
export const ENV_MAX = 1_000;
export const USER_MAX_CHARACTERS = 256;
/** The maximum number of files in a command's `fetch`. */
export const FETCH_MAX = 32;
/** The maximum number of a container's mounts. */
export const MOUNTS_MAX = 32;
/** The value of `image` with which a command runs without a container, even if its workflow has an image. */
export const NO_IMAGE = 'none';

/** The maximum number of bundles in one task's `files`, including those that it inherits. */
export const BUNDLES_PER_TASK_MAX = 16;
/** The maximum number of paths that a job shows for one of its bundles. */
export const BUNDLE_PATHS_MAX = 1_000;

/** The lowest memory limit that a command may be given. */
export const MEMORY_MIN_BYTES = MIB;
/** The highest CPU limit that a command may be given. 100 means one processor. */
export const CPU_MAX_PERCENT = 100_000;
export const PIDS_MAX = 4_194_304;
export const UMASK_MAX = 0o777;

/** The maximum length of an http task's URL. */
export const URL_MAX_CHARACTERS = 8_192;
export const HTTP_HEADERS_MAX = 100;
/** The maximum length of a header's name. The same limit applies to its value. */
export const HTTP_HEADER_MAX_CHARACTERS = 8_192;
export const STATUS_RANGES_MAX = 32;
export const REQUEST_TIMEOUT_DEFAULT_MS = 30_000;
export const REDIRECTS_MAX = 20;

/** The maximum size of a webhook delivery's body. Like a payload, the body is stored with its job. */
export const WEBHOOK_BODY_MAX_BYTES = PAYLOAD_MAX_BYTES;
/** The shortest key that a webhook may have. Wrong guesses are not limited, so a key must be too long to guess. */
export const WEBHOOK_KEY_MIN_CHARACTERS = 16;
export const WEBHOOK_KEY_MAX_CHARACTERS = 256;
/** The longest time for which a webhook's key may stay valid after it was replaced. */
export const WEBHOOK_KEY_GRACE_MAX_MS = 30 * 86_400_000;

/** The maximum jitter: the extra delay that a schedule may add to each scheduled run. */
export const JITTER_MAX_MS = 86_400_000;

/**
 * The longest deadline that may be set when a worker is drained (emptied of jobs). Attempts that still run at the
 * deadline are stopped, and run again elsewhere.
 */
export const EVICT_AFTER_MAX_MS = 366 * 86_400_000;

/**
 * The lowest allowed `lostAfterMs`. That job setting is how long a worker may miss heartbeats before the job's attempt
 * counts as lost.
 */
export const LOST_AFTER_MIN_MS = 3_000;
export const LOST_AFTER_MAX_MS = 86_400_000;
export const LOST_AFTER_DEFAULT_MS = 10_000;

/** How long a worker waits for the Welcome that opens its session: at first, and after repeated timeouts. */
export const WELCOME_TIMEOUT_MIN_MS = 5_000;
export const WELCOME_TIMEOUT_MAX_MS = 40_000;

/** The longest grace period that a job may have between SIGTERM and SIGKILL. */
export const KILL_GRACE_MAX_MS = 3_600_000;
export const KILL_GRACE_DEFAULT_MS = 5_000;

/** The highest timeout for one attempt or one HTTP request: the most whole days that their 32-bit fields hold. */
export const TIMEOUT_MAX_MS = 49 * 86_400_000;

/** A job's priority ranges from -PRIORITY_MAX to PRIORITY_MAX. */
export const PRIORITY_MAX = 2_097_152;
/**
 * The longest time by which a job's start may be delayed. The same limit applies to the timeout after which a job that
 * hasn't started expires.
 */
export const DELAY_MAX_MS = 366 * 86_400_000;
/** How many of its last runs a schedule keeps, by default and at most. */
export const KEEP_RUNS_DEFAULT = 100;
export const KEEP_RUNS_MAX = 10_000;

/** The highest `maxSnoozes` of an HTTP task. */
export const HTTP_SNOOZES_MAX = 10_000;
export const POLL_EVERY_DEFAULT_MS = 60_000;
export const POLL_TIMEOUT_DEFAULT_MS = 86_400_000;
/** The most statuses that a poll may list as "not yet". */
export const POLL_STATUSES_MAX = 256;
export const LIMIT_KEY_MAX_CHARACTERS = 256;
/** The longest reason for the pause of a limit key. It is short because a cluster may hold 100,000 of them. */
export const KEY_PAUSE_REASON_MAX_CHARACTERS = 200;
export const UNIQUE_KEY_MAX_CHARACTERS = 256;

/** The highest number of attempts that a retry policy may allow. */
export const RETRY_ATTEMPTS_MAX = 1_000;
export const RETRY_ATTEMPTS_DEFAULT = 3;
export const BACKOFF_INITIAL_MAX_MS = 86_400_000;
export const BACKOFF_INITIAL_DEFAULT_MS = 1_000;
export const BACKOFF_MAX_MS = 7 * 86_400_000;
export const BACKOFF_MAX_DEFAULT_MS = 3_600_000;
export const BACKOFF_JITTER_DEFAULT_PERCENT = 20;
export const NOT_RETRIED_EXIT_CODES_MAX = 256;
export const NOT_RETRIED_ERRORS_MAX = 64;
export const ERROR_TYPE_MAX_CHARACTERS = 128;

/**
 * The most labels on an `onFailure` job, which is submitted when another job fails. Synod adds one label with the
 * failed job's id, so this limit is one below the normal limit. The two limits below do the same for environment
 * variables and headers.
 */
export const ON_FAILURE_LABELS_MAX = LABELS_MAX - 1;
export const ON_FAILURE_ENV_MAX = ENV_MAX - 1;
export const ON_FAILURE_HEADERS_MAX = HTTP_HEADERS_MAX - 1;

/** The longest time for which a client may ask the cluster to remember an idempotency key. */
export const KEY_LIFETIME_MAX_MS = 7 * 86_400_000;
/** Followed by a UUID, this marks a key that a client generated for its own retries. Such keys never displace users' keys. */
export const GENERATED_KEY_PREFIX = 'synod-auto-';
/** The lifetime of a generated key. An unmarked key with exactly this lifetime counts as generated too. */
export const GENERATED_KEY_LIFETIME_MS = 3_600_000;

/**
 * The highest allowed value of a queue's `maxRunning` setting, which limits how many of the queue's jobs run at once.
 */
export const MAX_RUNNING_MAX = 1_000_000;
export const MAX_RUNNING_PER_KEY_MAX = 10_000;
export const QUEUE_WEIGHT_MAX = 1_000;
export const MAX_UNFINISHED_MAX = 100_000_000;
export const RATE_TOKENS_MAX = 1_000_000;
export const RATE_PER_MAX_MS = 86_400_000;
/** The maximum number of failed or expired jobs that one RedriveQueue call retries. */
export const REDRIVE_MAX = 1_000;

export const LOST_ATTEMPTS_MAX = 1_000;
export const LOST_ATTEMPTS_DEFAULT = 10;

/** The maximum number of concurrent attempts on one worker. */
export const CAPACITY_MAX = 10_000;
/**
 * The maximum number of attempts that a worker may list when it connects to a coordinator. The worker lists each
 * attempt that is running, or whose report the cluster has not acknowledged yet.
 */
export const HELD_MAX = 20_000;
/** The maximum number of reports about attempts that a worker may send in one message. */
export const REPORTS_MAX = 10_000;

/**
 * The shortest allowed lifetime (TTL) of a node's registration. A node that doesn't renew its registration within the
 * lifetime is removed.
 */
export const NODE_TTL_MIN_MS = 1_000;
export const NODE_TTL_MAX_MS = 3_600_000;
export const NODE_TTL_DEFAULT_MS = 10_000;

/**
 * The most bytes that one job, or the job of one schedule, takes in a reply. The rest of a gRPC message's 8 MiB is left
 * for what surrounds it, such as a schedule's parameters and ledger.
 */
export const REPLY_ITEM_MAX_BYTES = 7.5 * MIB;

/** The maximum number of jobs in one page of ListJobs. */
export const PAGE_MAX_JOBS = 1_000;

/** The most matching jobs that ListJobs sorts if no index has their order. */
export const SORT_MAX_JOBS = 50_000;
/** The maximum number of jobs that one bulk request, such as cancelling all jobs that match a filter, may change. */
export const BULK_MAX_JOBS = 10_000;
/** The most unique keys in a filter. In a count or a bulk action, each key takes a search of its own. */
export const FILTER_MAX_UNIQUE_KEYS = 1_000;
/** The maximum number of output lines in one response. */
export const LINES_MAX = 10_000;
/**
 * How many bytes of stdout, and of stderr, a log request returns if it sets `ends_only` to ask for just the end of the
 * output.
 */
export const LOG_END_BYTES = 128 * 1024;

/** How long a prefetched attempt may wait to start. Its worker then gives it back, so that it can run elsewhere. */
export const MAX_PREFETCH_WAIT_MS = 500;

/** An attempt that runs for this long counts as long. Coordinators copy its output from then on. */
export const LONG_ATTEMPT_MS = 5_000;
/** How long a coordinator keeps the session of a stopping worker open, to finish the copies of its output. */
export const OUTPUT_COPY_WAIT_MS = 5_000;
/** The wait above is repeated while copies are being finished, for this long in all. */
export const OUTPUT_COPY_WAIT_MAX_MS = 30_000;
/** The `error_type` of an attempt that succeeded, but whose worker could not keep all of its output. */
export const OUTPUT_LOST = 'outputLost';
export const PAGE_DEFAULT_JOBS = 100;

/** The maximum number of job ids in one WatchEvents request. */
export const WATCH_MAX_JOBS = 1_000;
/** The maximum number of event types in one WatchEvents request. */
export const WATCH_MAX_TYPES = 100;

/**
 * The maximum number of invalid fields that one validation error lists. Any others are reported once these are fixed.
 */
export const VIOLATIONS_MAX = 20;

/**
 * How long a lost worker stays in the health summary and the worker list. After that, it counts as permanently gone.
 */
export const RECENT_LOSS_MS = 24 * 3_600_000;

/** The maximum number of queues that one access token can be restricted to. */
export const TOKEN_MAX_QUEUES = 100;
/** The maximum lifetime of an access token: ten years. */
export const TOKEN_TTL_MAX_MS = 3_650 * 86_400_000;

export const SSO_MAX_PROVIDERS = 20;
/** The most rules of all providers together. */
export const SSO_MAX_RULES = 500;
export const SSO_MAX_RULE_CLAIMS = 20;
/** The size of all providers and rules together, as JSON. They are one record of the state. */
export const SSO_MAX_BYTES = 512 * 1024;
export const SESSION_TTL_DEFAULT_MS = 12 * 3_600_000;
export const SESSION_TTL_MAX_MS = 30 * 86_400_000;
/** Enough for an OpenID Connect token with a thousand groups. */
export const IDENTITY_TOKEN_MAX_BYTES = 64 * 1024;
/** What responses show in place of a provider's client secret. */
export const HIDDEN_CLIENT_SECRET = '(hidden)';

/** A task may refer to at most this many secrets, and may mark at most this many variables or headers as secret. */
export const SECRETS_MAX = 64;
export const SECRET_NAME_MAX_CHARACTERS = 128;
/** The largest value of a named secret: half of Linux's limit for an environment variable. */
export const SECRET_VALUE_MAX_BYTES = 64 * KIB;
/** The most queues that a named secret is granted to. */
export const SECRET_QUEUES_MAX = 100;
/**
 * The length below which a secret is not masked. A shorter text occurs in ordinary output by chance, and readers could
 * guess the secret from where the masks appear.
 */
export const MASKED_VALUE_MIN_BYTES = 4;

/** Clients of 0.8 add this required worker label to a job with secrets. It is ignored. */
export const NEEDS_SECRETS_LABEL = '!secrets';

export const PARAMETERS_MAX = 64;
export const PARAMETER_NAME_MAX_CHARACTERS = 64;
/** The most values in a parameter's `enum`. */
export const PARAMETER_CHOICES_MAX = 256;
/** The longest pattern or description of a parameter. */
export const PARAMETER_TEXT_MAX_CHARACTERS = 1_024;
/** The limit for all declarations of one job or schedule, as JSON. */
export const PARAMETER_DECLARATIONS_MAX_BYTES = 128 * 1024;

/** The range of the budget for a cluster's unfinished jobs. */
export const BACKLOG_BUDGET_MIN_BYTES = 2 ** 20;
export const BACKLOG_BUDGET_MAX_BYTES = 2 ** 40;

/**
 * The share of a coordinator's memory from which the backlog is a danger. A member that installs a snapshot holds two
 * states for a while.
 */
export const BACKLOG_MEMORY_SHARE = 0.5;

/** The limits of durable steps. Sizes count UTF-8 bytes. */
export const JOURNAL_NAME_MAX_CHARACTERS = 128;
export const JOURNAL_VALUE_MAX_BYTES = 64 * KIB;
export const JOURNAL_ERROR_DETAILS_MAX_BYTES = 4 * KIB;
export const JOURNAL_MAX_ENTRIES = 1_000;
/** The most that the names, values, results, errors, prompts and reasons in one job's journal may take together. */
export const JOURNAL_MAX_BYTES = 256 * KIB;
/** A clean-up multiplies the limits on a journal's entries, bytes and called jobs by this factor. */
export const CLEAN_UP_ROOM_FACTOR = 3;
export const TOPIC_MAX_CHARACTERS = 128;
export const RECEIVE_TOPICS_MAX = 16;
export const SELECT_SIGNALS_MAX = 16;
/** The most that a job's published value may take as JSON text. */
export const PUBLISHED_MAX_BYTES = 16 * 1024;
export const MAILBOX_MAX_MESSAGES = 1_000;
/** The most that the topics and data of one job's unread messages may take together. */
export const MAILBOX_MAX_BYTES = 256 * KIB;
/** The most data in a request that sends a message. The sender uploads larger data first. */
export const SENT_DATA_MAX_BYTES = 4 * MIB;
export const CALL_FINGERPRINT_MAX_CHARACTERS = 32;
/** The most writes in one message from a worker. */
export const JOURNAL_WRITES_MAX = 1_000;
/** The most jobs that one job's handler may call, in all of its calls together. */
export const CALLED_JOBS_MAX = 1_000;
/** How many levels of called jobs there may be below a submitted job. */
export const CALL_DEPTH_MAX = 8;

/** The most stopped handlers that a worker lists in its Hello, and the most steps that it names for each. */
export const STOPPED_HANDLERS_MAX = 500;
export const STOPPED_STEPS_MAX = 3;

/** The longest that a clean-up waits for stopped handlers. The state machine has the same constant. */
export const STOPPED_HANDLER_WAIT_MAX_MS = 300_000;

/** The highest limit on a queue's finished jobs that can be given. The cluster may keep fewer. */
export const KEEP_JOBS_MAX = 1_000_000_000;

/** The most pod templates of a launcher, and the most queues to which one is granted. */
export const POD_TEMPLATES_MAX = 100;
export const POD_TEMPLATE_QUEUES_MAX = 1_000;
/** The range of the time for which a job may wait for its pod to start. */
export const POD_START_TIMEOUT_MIN_MS = 1_000;
export const POD_START_TIMEOUT_MAX_MS = 24 * 86_400_000;
/** The most pods that a launcher lists in one request. */
export const OBSERVED_PODS_MAX = 50_000;
/** Kubernetes' reason for a problem of a pod is cut to this length. */
export const POD_STATUS_MAX_CHARACTERS = 500;
/** How long a pod may stay after its attempt, to deliver its report and its output. Its credential then expires. */
export const POD_LINGER_MS = 120_000;
