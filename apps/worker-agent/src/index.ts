// Exports for the simulator. They contain the logic of the worker agent and of its guard (the helper process that runs
// jobs), and use no real processes, files or connections.
export { AgentProcess } from './lifecycle/agent-process.js';
export type { AttemptFiles } from './storage/attempt-files.js';
export type { Orphan } from './guard/orphans.js';
export { AgentSessionOwner } from './session/session-owner.js';
export { AttemptSpool } from './storage/spool-records.js';
export { WorkerAgent } from './assignments/worker-agent.js';
export type { AttemptHost } from './execution/attempt-host.js';
export { Guard } from './guard/guard.js';
export type { AgentLink, FinalReport, GuardModules } from './guard/guard.js';
export { endReport } from './assignments/attempt-report.js';
export { attemptDirectory, attemptKey, dataDirectory } from './storage/data-directory.js';
export { GUARD_PROTOCOL_VERSION } from './guard/guard-protocol.js';
export type {
  AgentMessage,
  AttemptEnding,
  AttemptProcess,
  GuardMessage,
  ReportTarget,
  StartOrder,
} from './guard/guard-protocol.js';
