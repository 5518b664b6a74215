import { randomUUID } from 'node:crypto';
import type { Logger } from '@synod/base';
import { RpcError } from '@synod/rpc';
import type { FieldViolation, StatusDescription, StatusName } from '@synod/wire';
import { camelCase, withJsonNames } from './enum-names.js';

/** An error response in the format of RFC 9457. `type` and `code` are stable, so programs can match on them. */
export interface Problem {
  readonly type: string;
  readonly title: string;
  readonly status: number;
  readonly detail: string;
  readonly code: string;
  readonly violations?: readonly FieldViolation[];
  readonly retryAfterMs?: number;
  readonly metadata?: Readonly<Record<string, string>>;
}

export const PROBLEM_TYPE = 'application/problem+json';

/** The retry delay for errors that don't specify one, such as a coordinator that is shutting down. */
const RETRY_AFTER_DEFAULT_MS = 1_000;

const STATUSES: Readonly<Record<Exclude<StatusName, 'OK'>, readonly [status: number, title: string]>> = {
  INVALID_ARGUMENT: [400, 'The request is invalid'],
  UNAUTHENTICATED: [401, 'Credentials are missing or wrong'],
  PERMISSION_DENIED: [403, 'Not allowed'],
  NOT_FOUND: [404, 'Not found'],
  ALREADY_EXISTS: [409, 'It exists already'],
  ABORTED: [409, 'It was changed meanwhile'],
  FAILED_PRECONDITION: [409, 'Not possible in this state'],
  OUT_OF_RANGE: [410, 'No longer kept'],
  RESOURCE_EXHAUSTED: [429, 'Too much at the moment'],
  CANCELLED: [503, 'The call was ended'],
  INTERNAL: [500, 'Unexpected failure'],
  UNKNOWN: [500, 'Unexpected failure'],
  DATA_LOSS: [500, 'Unexpected failure'],
  UNIMPLEMENTED: [501, 'Not implemented'],
  UNAVAILABLE: [503, 'Not available now'],
  DEADLINE_EXCEEDED: [503, 'It took too long'],
};

/** An error raised by the HTTP layer itself, with no gRPC equivalent. */
export class HttpError extends Error {
  constructor(readonly problem: Problem) {
    super(problem.detail);
  }
}

/**
 * Creates an HTTP error body (an RFC 9457 problem). `code` is in UPPER_SNAKE_CASE, and the body's `type` is derived
 * from it.
 */
export function problemOf(
  status: number,
  code: string,
  title: string,
  detail: string,
  extras: Partial<Pick<Problem, 'violations' | 'retryAfterMs' | 'metadata'>> = {},
): Problem {
  return {
    type: `urn:synod:problem:${code.toLowerCase().replaceAll('_', '-')}`,
    title,
    status,
    detail,
    code,
    ...extras,
  };
}

/** The error for a request that doesn't match its schema. */
export function invalid(violations: readonly FieldViolation[]): HttpError {
  return new HttpError(
    problemOf(400, 'INVALID_REQUEST', STATUSES.INVALID_ARGUMENT[1], listed(violations), { violations }),
  );
}

function listed(violations: readonly FieldViolation[]): string {
  const shown = violations
    .slice(0, 3)
    .map(({ field, description }) => (field === '' ? description : `${field}: ${description}`));
  const more = violations.length - shown.length;
  return `${shown.join('; ')}${more > 0 ? `; and ${String(more)} more` : ''}.`;
}

/** Translates a field name of the gRPC request to its name in the HTTP request. */
export type FieldNames = (field: string) => string;

export interface ProblemModules {
  readonly describe: (error: unknown) => StatusDescription | undefined;
  readonly logger: Logger;
}

/**
 * Converts an error to the HTTP error body (an RFC 9457 problem) that the caller receives. An unexpected error is
 * logged, and the caller receives only an id with which to find it in the log.
 */
export function toProblem(error: unknown, modules: ProblemModules, fieldNames: FieldNames = (field) => field): Problem {
  if (error instanceof HttpError) return error.problem;
  const described = error instanceof RpcError ? error.facts : modules.describe(error);
  if (described !== undefined && described.status !== 'OK') return fromStatus(described, fieldNames);
  const framework = fromFramework(error);
  if (framework !== undefined) return framework;
  const errorId = randomUUID();
  const cause = error instanceof Error ? (error.stack ?? error.message) : String(error);
  modules.logger.error({ errorId, cause }, 'an HTTP request failed unexpectedly');
  const detail = `The log of this coordinator has the cause under errorId ${errorId}.`;
  return problemOf(500, 'INTERNAL', STATUSES.INTERNAL[1], detail, { metadata: { errorId } });
}

function fromStatus(described: StatusDescription, fieldNames: FieldNames): Problem {
  const [status, title] =
    described.reason === 'REQUEST_TOO_LARGE'
      ? ([413, 'Too large'] as const)
      : STATUSES[described.status as keyof typeof STATUSES];
  const violations = described.violations.map(({ field, description, ...rest }) => ({
    field: camelCase(fieldNames(field)),
    description: withJsonNames(description),
    ...rest,
  }));
  const retryAfterMs = described.retryAfterMs ?? (status === 503 ? RETRY_AFTER_DEFAULT_MS : undefined);
  return problemOf(
    status,
    described.reason === '' ? described.status : described.reason,
    title,
    described.reason === 'INVALID_REQUEST' && violations.length > 0 ? listed(violations) : described.message,
    {
      ...(violations.length === 0 ? {} : { violations }),
      ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
      ...(Object.keys(described.metadata).length === 0 ? {} : { metadata: described.metadata }),
    },
  );
}

/** Converts the errors that Fastify raises before a handler runs. Returns undefined for any other error. */
function fromFramework(error: unknown): Problem | undefined {
  const { code, statusCode } = error as { readonly code?: unknown; readonly statusCode?: unknown };
  switch (code) {
    case 'FST_ERR_CTP_BODY_TOO_LARGE':
      return problemOf(
        413,
        'REQUEST_TOO_LARGE',
        'Too large',
        'The body is too large for this route: submit smaller batches, and keep large data in external storage.',
      );
    case 'FST_ERR_CTP_INVALID_MEDIA_TYPE':
      return problemOf(
        415,
        'MEDIA_TYPE_UNKNOWN',
        'Unknown media type',
        'The body must be JSON: send the header Content-Type: application/json.',
      );
    case 'FST_ERR_BAD_URL':
      return problemOf(400, 'URL_INVALID', 'The URL is invalid', 'The path is not properly percent-encoded.');
    default:
      if (typeof statusCode !== 'number' || statusCode < 400 || statusCode >= 500) return undefined;
      return problemOf(
        statusCode === 413 || statusCode === 415 ? statusCode : 400,
        'BODY_INVALID',
        'The body is invalid',
        (error as Error).message,
      );
  }
}

/** Returns the HTTP error body for input that can't be parsed as an HTTP request. `code` is Node's error code. */
export function unreadable(code: string): Problem {
  switch (code) {
    case 'HPE_HEADER_OVERFLOW':
      return problemOf(431, 'HEADERS_TOO_LARGE', 'Too large', 'Path and headers exceed 16 KiB: shorten them.');
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return problemOf(
        408,
        'REQUEST_TIMEOUT',
        'It took too long',
        'The request did not arrive within 30 s: send it again.',
      );
    default:
      return problemOf(400, 'REQUEST_INVALID', 'The request is invalid', 'This is not valid HTTP/1.1.');
  }
}

/** The value of the `Retry-After` header in seconds, or undefined if the response needs none. */
export function retryAfterHeader({ retryAfterMs, status }: Problem): string | undefined {
  if (retryAfterMs === undefined && status !== 503 && status !== 429) return undefined;
  return String(Math.max(1, Math.ceil((retryAfterMs ?? RETRY_AFTER_DEFAULT_MS) / 1_000)));
}
