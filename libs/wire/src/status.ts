/** The names of the gRPC status codes, indexed by number. */
export const STATUS_NAMES = [
  'OK',
  'CANCELLED',
  'UNKNOWN',
  'INVALID_ARGUMENT',
  'DEADLINE_EXCEEDED',
  'NOT_FOUND',
  'ALREADY_EXISTS',
  'PERMISSION_DENIED',
  'RESOURCE_EXHAUSTED',
  'FAILED_PRECONDITION',
  'ABORTED',
  'OUT_OF_RANGE',
  'UNIMPLEMENTED',
  'INTERNAL',
  'UNAVAILABLE',
  'DATA_LOSS',
  'UNAUTHENTICATED',
] as const;

export type StatusName = (typeof STATUS_NAMES)[number];

/** One field of a request and what is wrong with it. */
export interface FieldViolation {
  /** The field's path in proto spelling, such as `specs[3].exec.command`. */
  readonly field: string;
  /** A human-readable description of the problem and how to fix it. */
  readonly description: string;
  /** A stable code in UPPER_SNAKE_CASE. Only the violations that programs react to have one. */
  readonly reason?: string;
}

/** The reason of a violation by jobs that take too many bytes. The libraries then move payloads to the value store. */
export const JOBS_TOO_LARGE = 'JOBS_TOO_LARGE';

/**
 * A transport-independent description of a failed call. gRPC encodes it as a status with details, and HTTP as a problem
 * document.
 */
export interface StatusDescription {
  readonly status: StatusName;
  /** A stable code in UPPER_SNAKE_CASE that programs can match on. Empty if the error has no reason code. */
  readonly reason: string;
  /** A human-readable description of what happened and what to do next. */
  readonly message: string;
  /** Additional details of the error, with camelCase keys. */
  readonly metadata: Readonly<Record<string, string>>;
  readonly violations: readonly FieldViolation[];
  /** How long to wait before retrying. Undefined if the server gave no hint. */
  readonly retryAfterMs: number | undefined;
}

/** Returns the gRPC status code for a status name. */
export function statusNumber(name: StatusName): number {
  return STATUS_NAMES.indexOf(name);
}

/** Returns the name of a gRPC status code, or UNKNOWN for an undefined code. */
export function statusName(number: number): StatusName {
  return STATUS_NAMES[number] ?? 'UNKNOWN';
}
