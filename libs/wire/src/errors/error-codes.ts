import type { StatusName } from '../status.js';
import { ACCESS_ERRORS } from './access-errors.js';
import { AVAILABILITY_ERRORS } from './availability-errors.js';
import { CALLER_ERRORS } from './caller-errors.js';
import { CLUSTER_ERRORS } from './cluster-errors.js';
import type { ErrorDeclaration } from './declaration.js';
import { HTTP_ERRORS } from './http-errors.js';
import { JOB_ERRORS } from './job-errors.js';
import { PEER_ERRORS } from './peer-errors.js';
import { QUEUE_ERRORS } from './queue-errors.js';
import { REQUEST_ERRORS } from './request-errors.js';
import { SCHEDULE_ERRORS } from './schedule-errors.js';
import { SECRET_ERRORS } from './secret-errors.js';
import { SSO_ERRORS } from './sso-errors.js';
import { VALUE_ERRORS } from './value-errors.js';
import { WORKER_ERRORS } from './worker-errors.js';

/**
 * Every error code of the gRPC and HTTP APIs. After a change, run `npm run reference`, which generates
 * docs/reference/errors.md. A released code keeps its name and its statuses.
 */
const DECLARED = {
  ...REQUEST_ERRORS,
  ...AVAILABILITY_ERRORS,
  ...HTTP_ERRORS,
  ...JOB_ERRORS,
  ...QUEUE_ERRORS,
  ...SCHEDULE_ERRORS,
  ...VALUE_ERRORS,
  ...SECRET_ERRORS,
  ...ACCESS_ERRORS,
  ...SSO_ERRORS,
  ...CLUSTER_ERRORS,
  ...WORKER_ERRORS,
  ...PEER_ERRORS,
  ...CALLER_ERRORS,
};

type Declared = typeof DECLARED;

export type ErrorCode = keyof Declared;

/** The codes that have a gRPC status. The others exist only in HTTP. */
export type GrpcErrorCode = {
  [Code in ErrorCode]: Declared[Code] extends { status: StatusName } ? Code : never;
}[ErrorCode];

/** The codes whose usual gRPC status is `Status`. */
export type ErrorCodeWith<Status extends StatusName> = {
  [Code in ErrorCode]: Declared[Code] extends { status: Status } ? Code : never;
}[ErrorCode];

/** Every gRPC status that is declared for a code. */
export type StatusOf<Code extends GrpcErrorCode> =
  | Declared[Code]['status']
  | (Declared[Code] extends { otherStatuses: infer Others } ? keyof Others & StatusName : never);

export const ERRORS: Readonly<Record<ErrorCode, ErrorDeclaration>> = DECLARED;

/** Returns the usual gRPC status of a code. */
export function usualStatus(code: GrpcErrorCode): Declared[GrpcErrorCode]['status'] {
  return DECLARED[code].status;
}
