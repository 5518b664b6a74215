// Limits and defaults of what may be asked, one place for coordinators, workers, the client library and the command line. Raising one costs
// memory and log space on every coordinator; lowering one refuses what older clients may send.

const KIB = 1024;
const MIB = 1024 * KIB;

/** Payload of a handler task, or standard input of a process, in bytes. Larger data belongs in a store, its address in the job. */
export const PAYLOAD_MAX_BYTES = 256 * KIB;

/** Result of a handler, in bytes. */
export const RESULT_MAX_BYTES = 64 * KIB;

/** Each of the two output tails of a report, in bytes; a longer one is cut at its front. */
export const OUTPUT_TAIL_MAX_BYTES = 16 * KIB;

/** Why an attempt ended, why a job was cancelled: texts for people, in characters; longer ones of reports are cut. */
export const MESSAGE_MAX_CHARACTERS = 2_000;

/** Jobs of one SubmitJobs. */
export const SUBMIT_MAX_JOBS = 10_000;

/** Steps of a workflow, and the needs of all of them together. */
export const STEPS_MAX = 10_000;
export const NEEDS_MAX = 100_000;
export const STEP_NAME_MAX_CHARACTERS = 64;
export const ARRAY_MAX_SIZE = 1_000_000;
/** Resources that a job asks for, and its constraints: of each. */
export const DEMANDS_MAX = 16;
export const GPUS_MAX = 1_024;

/** As {@link NEEDS_SECRETS_LABEL}, for parts, resources and constraints: an older coordinator would run such a job once, anywhere. */
export const NEEDS_PARTS_LABEL = '!parts';

/** Labels of a job, labels asked of a worker, labels of a node: each. */
export const LABELS_MAX = 64;
export const LABEL_NAME_MAX_CHARACTERS = 128;
export const LABEL_VALUE_MAX_CHARACTERS = 256;

export const QUEUE_NAME_MAX_CHARACTERS = 64;
export const DEFAULT_QUEUE = 'default';

export const HANDLER_NAME_MAX_CHARACTERS = 128;
/** Handlers of one worker. */
export const HANDLERS_MAX = 1_000;

/** Ids of workers and nodes. */
export const NODE_ID_MAX_CHARACTERS = 128;
export const JOB_ID_MAX_CHARACTERS = 96;
export const IDEMPOTENCY_KEY_MAX_CHARACTERS = 256;
/** What whoever submits jobs says of where they come from. */
export const SUBMITTER_MAX_CHARACTERS = 256;
export const SOURCE_FILE_MAX_CHARACTERS = 1_024;
export const PLACEMENT_KEY_MAX_CHARACTERS = 256;
export const VERSION_MAX_CHARACTERS = 128;
export const ADDRESS_MAX_CHARACTERS = 300;

/** Paths (command, cwd), in bytes: PATH_MAX of Linux. */
export const PATH_MAX_BYTES = 4_096;
/** One argument or environment entry, in bytes: MAX_ARG_STRLEN of Linux, with its final zero. */
export const ARGUMENT_MAX_BYTES = 128 * KIB - 1;
export const ARGUMENTS_MAX = 10_000;
export const ENV_MAX = 1_000;
export const USER_MAX_CHARACTERS = 256;

/** Control group limits of an exec task. */
export const MEMORY_MIN_BYTES = MIB;
export const CPU_MAX_PERCENT = 100_000;
export const PIDS_MAX = 4_194_304;
export const UMASK_MAX = 0o777;

/** URL of an http task, in characters. */
export const URL_MAX_CHARACTERS = 8_192;
export const HTTP_HEADERS_MAX = 100;
/** A header's name and value, in characters each. */
export const HTTP_HEADER_MAX_CHARACTERS = 8_192;
export const STATUS_RANGES_MAX = 32;
export const REQUEST_TIMEOUT_DEFAULT_MS = 30_000;
export const REDIRECTS_MAX = 20;

/** Each firing of a schedule may be put off by up to this, in milliseconds. */
export const JITTER_MAX_MS = 86_400_000;

/** How long a draining worker may go on before it is evicted, in milliseconds. */
export const EVICT_AFTER_MAX_MS = 366 * 86_400_000;

/** How long a worker may be unheard before its attempts count as lost, in milliseconds. */
export const LOST_AFTER_MIN_MS = 3_000;
export const LOST_AFTER_MAX_MS = 86_400_000;
export const LOST_AFTER_DEFAULT_MS = 10_000;

/** Time between SIGTERM and SIGKILL, in milliseconds. */
export const KILL_GRACE_MAX_MS = 3_600_000;
export const KILL_GRACE_DEFAULT_MS = 5_000;

/** Longest start-to-close timeout, in milliseconds: the longest that a timer can count (24.8 days); beyond, it fires at once. */
export const TIMEOUT_MAX_MS = 2_147_483_647;

/** Priority of a job: from -PRIORITY_MAX. */
export const PRIORITY_MAX = 1_000;
/** Delay of a job, and the longest that it may wait for its start, in milliseconds. */
export const DELAY_MAX_MS = 366 * 86_400_000;
export const LIMIT_KEY_MAX_CHARACTERS = 256;

/** Of a retry policy. */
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

/** A job that follows a failure is told which by one label, environment entry or header more. */
export const ON_FAILURE_LABELS_MAX = LABELS_MAX - 1;
export const ON_FAILURE_ENV_MAX = ENV_MAX - 1;
export const ON_FAILURE_HEADERS_MAX = HTTP_HEADERS_MAX - 1;

/** For how long an idempotency key may be remembered, in milliseconds. */
export const KEY_LIFETIME_MIN_MS = 1_000;
export const KEY_LIFETIME_MAX_MS = 7 * 86_400_000;

/** Limits of a queue. */
export const MAX_RUNNING_MAX = 1_000_000;
export const MAX_RUNNING_PER_KEY_MAX = 10_000;
export const RATE_TOKENS_MAX = 1_000_000;
export const RATE_PER_MAX_MS = 86_400_000;
/** Jobs of one redrive. */
export const REDRIVE_MAX = 1_000;

export const LOST_ATTEMPTS_MAX = 1_000;
export const LOST_ATTEMPTS_DEFAULT = 10;

/** Attempts of a worker at the same time. */
export const CAPACITY_MAX = 10_000;
/** Attempts that a worker may say it holds: those that run and those whose reports wait. */
export const HELD_MAX = 20_000;
/** Reports of one message. */
export const REPORTS_MAX = 10_000;

/** Time to live of a node's registration, in milliseconds. */
export const NODE_TTL_MIN_MS = 1_000;
export const NODE_TTL_MAX_MS = 3_600_000;
export const NODE_TTL_DEFAULT_MS = 10_000;

/** Jobs of one page of ListJobs. */
export const PAGE_MAX_JOBS = 1_000;
/** Jobs that one bulk action changes. */
export const BULK_MAX_JOBS = 10_000;
/** Lines of a job's output in one answer. */
export const LINES_MAX = 10_000;
/** What a reader of sizes gets of the end of each stream. */
export const LOG_END_BYTES = 128 * 1024;
/** The `error_type` of an attempt that has succeeded, though its worker could not keep all of its output. */
export const OUTPUT_LOST = 'outputLost';
export const PAGE_DEFAULT_JOBS = 100;

/** Jobs, and types, that one WatchEvents may name. */
export const WATCH_MAX_JOBS = 1_000;
export const WATCH_MAX_TYPES = 100;

/** Violations that one answer lists; the rest shows when these are mended. */
export const VIOLATIONS_MAX = 20;

/** People are told of a worker that was lost for so long. After that it counts as gone for good. */
export const LOSS_IS_NEWS_MS = 24 * 3_600_000;

/** Queues that one token may name. */
export const TOKEN_MAX_QUEUES = 100;
/** Ten years. */
export const TOKEN_TTL_MAX_MS = 3_650 * 86_400_000;

/** Files of secrets that a task names, and variables or headers that it marks as secret: of each. */
export const SECRETS_MAX = 64;

/**
 * A worker label that clients add to a job with secrets. Coordinators that know of secrets drop it. Older ones refuse its name, where they would
 * ignore the fields, show the values, and run the job without its files.
 */
export const NEEDS_SECRETS_LABEL = '!secrets';
