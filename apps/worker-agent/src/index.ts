// Exports for the simulator. They contain the logic of the worker agent and of its guard (the helper process that runs
// jobs), and use no real processes, files or connections.
export { AgentProcess } from './agent/lifecycle/agent-process.js';
export type { AttemptFiles } from './agent/storage/attempt-files.js';
export type { Orphan } from './agent/guard-link/orphans.js';
export { AgentSessionOwner } from './agent/session/session-owner.js';
export { AttemptSpool } from './agent/storage/spool-records.js';
export { WorkerAgent } from './agent/assignments/worker-agent.js';
export type { AttemptHost } from './guard/execution/attempt-host.js';
export { Guard } from './guard/guard.js';
export type { AgentLink, FinalReport, GuardModules } from './guard/guard.js';
export { endReport } from './shared/reports/attempt-report.js';
export { attemptDirectory, attemptKey, dataDirectory } from './shared/storage/data-directory.js';
export { GUARD_PROTOCOL_VERSION } from './shared/protocol/guard-protocol.js';
export type {
  AgentMessage,
  AttemptEnding,
  AttemptProcess,
  GuardMessage,
  ReportTarget,
  StartOrder,
} from './shared/protocol/guard-protocol.js';
