export { addedFieldsIn, addedFieldsOf, isAddedField } from './added-fields.js';
export { withChildName } from './child-output.js';
export { ignoresFailedLines } from './mistakes/shell-lines.js';
export { StepOrder } from './mistakes/step-order.js';
export { inheritedEnvironment } from './environment.js';
export type { Environment } from './environment.js';
export type { ErrorStatus, HttpStatus } from './errors/declaration.js';
export { ERRORS, usualStatus } from './errors/error-codes.js';
export type { ErrorCode, ErrorCodeWith, GrpcErrorCode, StatusOf } from './errors/error-codes.js';
export { HTTP_STATUSES, httpStatusOf } from './errors/http-statuses.js';
export { FROZEN_FIELDS } from './generated/frozen_fields.js';
export { LOCAL_CONSOLE_TOKEN_NAME } from './local-console.js';
export { loadWire, services, statusMessages } from './load.js';
export type { MessageCodecs, Services, Wire } from './load.js';
export { messageBytes } from './message-bytes.js';
export { messageFields, messageIn, nestedFieldHeader } from './message-fields.js';
export { reflectionDefinition } from './reflection.js';
export { commentOf, messageShape, methodShape } from './schema.js';
export type { FieldShape, ScalarType } from './schema.js';
export { JOBS_TOO_LARGE, STATUS_NAMES, statusName, statusNumber } from './status.js';
export type { FieldViolation, StatusDescription, StatusName } from './status.js';
export { WRITE_HEADERS, WRITE_ID_HEADER, WRITE_STAMP_HEADER, WRITE_TRY_HEADER } from './write-headers.js';
/* eslint-disable no-restricted-syntax -- every export of these modules is public */
// For a message M of synod.v1, `WireM` is the received form (with defaults filled in) and `WireMInput` is the form to
// send. Enums follow the same pattern.
export type * from './generated/types.js';
export * from './limits.js';
export * from './generated/words.js';
export * from './generated/convert.js';
export { comparedPathProblem } from './mistakes/compared-paths.js';
export { emptyConditionsOf, hasCondition } from './filter-conditions.js';
export { taskName } from './task-name.js';
