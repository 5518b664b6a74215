// What the simulator drives: a coordinator without its server, its files and its connections.
export { AgentSession } from './features/workers/agent-session.js';
export { EventLog } from './features/events/event-log.js';
export { EventWatch } from './features/events/event-watch.js';
export { cancelJob, changeJob, retryJob } from './features/jobs/ended-jobs.js';
export type { EndedJobModules } from './features/jobs/ended-jobs.js';
export { answerForwarded } from './features/peers/forwarding.js';
export { membersOf, Roster } from './kernel/members/roster.js';
export { replay } from './kernel/replica/replay.js';
export type { SnapshotInbox, SnapshotSource } from './kernel/snapshots/snapshot-source.js';
export { History } from './kernel/history/history.js';
export { recoverState } from './kernel/state/load-state.js';
export { buildAgents } from './wiring/agents.js';
export type { Agents } from './wiring/agents.js';
export { buildCatchUp, restoreModules } from './kernel/snapshots/catch-up.js';
export type { CatchUp } from './kernel/snapshots/catch-up.js';
export { buildReplication } from './kernel/replica/replication.js';
export type { Replication } from './kernel/replica/replication.js';
