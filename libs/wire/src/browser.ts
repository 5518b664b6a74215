// The parts of this library that run in a browser. The main entry point loads gRPC, which needs Node.
export { readJobSpec, readLimitSettings, readQueueSettings, readScheduleSpec } from './generated/convert.js';
export { ENUM_NAMES } from './generated/words.js';
export { messageShape } from './schema.js';
export type { FieldShape } from './schema.js';
export { LOCAL_CONSOLE_TOKEN_NAME } from './local-console.js';
export { comparedPathProblem } from './mistakes/compared-paths.js';
export { ignoresFailedLines } from './mistakes/shell-lines.js';
export { StepOrder } from './mistakes/step-order.js';
export { WORKFLOW_ITEMS_MAX } from './limits.js';
export { taskName } from './task-name.js';
