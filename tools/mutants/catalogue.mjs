// All mutants (deliberate bugs), sorted by the pitfall that they test. Harmless edits (controls) come first: if a test
// fails on one of those, no other result can be trusted.
import { CLEAN_UP_MUTANTS } from './catalogue/clean-ups.mjs';
import { CONTROLS } from './catalogue/controls.mjs';
import { DISASTER_MUTANTS } from './catalogue/disasters.mjs';
import { DURABLE_STEP_MUTANTS } from './catalogue/durable-steps.mjs';
import { FAIR_SHARE_MUTANTS } from './catalogue/fair-share.mjs';
import { FEATURE_LEVEL_MUTANTS } from './catalogue/feature-levels.mjs';
import { KEY_LIMIT_MUTANTS } from './catalogue/key-limits.mjs';
import { KEY_SETTINGS_MUTANTS } from './catalogue/key-settings.mjs';
import { FLUSH_MUTANTS } from './catalogue/flushes.mjs';
import { LEASE_MUTANTS } from './catalogue/leases.mjs';
import { LIVENESS_MUTANTS } from './catalogue/liveness.mjs';
import { MEMBER_MUTANTS } from './catalogue/members.mjs';
import { MESSAGE_MUTANTS } from './catalogue/messages.mjs';
import { IDEMPOTENCY_KEY_MUTANTS } from './catalogue/idempotency-keys.mjs';
import { RESERVED_KEY_MUTANTS } from './catalogue/reserved-keys.mjs';
import { NAMED_LIMIT_MUTANTS } from './catalogue/named-limits.mjs';
import { NAMED_SECRET_MUTANTS } from './catalogue/named-secrets.mjs';
import { ISOLATION_MUTANTS } from './catalogue/isolation.mjs';
import { WORKER_HOLD_MUTANTS } from './catalogue/worker-holds.mjs';
import { WORKFLOW_MUTANTS } from './catalogue/workflows.mjs';
import { OUTDATED_RUN_MUTANTS } from './catalogue/outdated-runs.mjs';
import { PARAMETER_MUTANTS } from './catalogue/parameters.mjs';
import { LONE_JOB_MUTANTS } from './catalogue/lone-jobs.mjs';
import { PREFETCH_MUTANTS } from './catalogue/prefetch.mjs';
import { RECALL_MUTANTS } from './catalogue/recalls.mjs';
import { BACKLOG_BUDGET_MUTANTS } from './catalogue/backlog-budget.mjs';
import { QUEUE_CAP_MUTANTS } from './catalogue/queue-caps.mjs';
import { RACE_MUTANTS } from './catalogue/races.mjs';
import { READ_MUTANTS } from './catalogue/reads.mjs';
import { RECOVERY_MUTANTS } from './catalogue/recovery.mjs';
import { SCHEDULE_MUTANTS } from './catalogue/schedules.mjs';
import { SCHEDULER_RULE_MUTANTS } from './catalogue/scheduler-rules.mjs';
import { SESSION_MUTANTS } from './catalogue/sessions.mjs';
import { RUN_WAIT_MUTANTS } from './catalogue/run-waits.mjs';
import { SIGNAL_MUTANTS } from './catalogue/signals.mjs';
import { PIPELINE_MUTANTS } from './catalogue/pipelines.mjs';
import { POLL_MUTANTS } from './catalogue/poll.mjs';
import { SECRETS_KEY_MUTANTS } from './catalogue/secrets-keys.mjs';
import { SNOOZE_MUTANTS } from './catalogue/snooze.mjs';
import { SNAPSHOT_MUTANTS } from './catalogue/snapshots.mjs';
import { STOPPED_HANDLER_MUTANTS } from './catalogue/stopped-handlers.mjs';
import { STORAGE_MUTANTS } from './catalogue/storage.mjs';
import { STORED_PACK_MUTANTS } from './catalogue/stored-packs.mjs';
import { STREAM_MUTANTS } from './catalogue/streams.mjs';
import { TURN_MUTANTS } from './catalogue/turns.mjs';
import { UNIQUE_JOB_MUTANTS } from './catalogue/unique-jobs.mjs';
import { VALUE_MUTANTS } from './catalogue/values.mjs';
import { WRITE_MUTANTS } from './catalogue/writes.mjs';

const number = ({ pitfall }) => Number(pitfall.slice(1));

export const MUTANTS = Object.freeze([
  ...CONTROLS,
  ...[
    ...FLUSH_MUTANTS,
    ...RECOVERY_MUTANTS,
    ...READ_MUTANTS,
    ...LEASE_MUTANTS,
    ...SCHEDULE_MUTANTS,
    ...TURN_MUTANTS,
    ...SESSION_MUTANTS,
    ...SNAPSHOT_MUTANTS,
    ...MEMBER_MUTANTS,
    ...NAMED_SECRET_MUTANTS,
    ...DISASTER_MUTANTS,
    ...STORAGE_MUTANTS,
    ...STREAM_MUTANTS,
    ...LIVENESS_MUTANTS,
    ...FAIR_SHARE_MUTANTS,
    ...FEATURE_LEVEL_MUTANTS,
    ...KEY_LIMIT_MUTANTS,
    ...KEY_SETTINGS_MUTANTS,
    ...NAMED_LIMIT_MUTANTS,
    ...SCHEDULER_RULE_MUTANTS,
    ...QUEUE_CAP_MUTANTS,
    ...BACKLOG_BUDGET_MUTANTS,
    ...SIGNAL_MUTANTS,
    ...RUN_WAIT_MUTANTS,
    ...SECRETS_KEY_MUTANTS,
    ...SNOOZE_MUTANTS,
    ...POLL_MUTANTS,
    ...PIPELINE_MUTANTS,
    ...WORKFLOW_MUTANTS,
    ...STORED_PACK_MUTANTS,
    ...UNIQUE_JOB_MUTANTS,
    ...WORKER_HOLD_MUTANTS,
    ...ISOLATION_MUTANTS,
    ...PREFETCH_MUTANTS,
    ...RECALL_MUTANTS,
    ...LONE_JOB_MUTANTS,
    ...PARAMETER_MUTANTS,
    ...DURABLE_STEP_MUTANTS,
    ...MESSAGE_MUTANTS,
    ...RESERVED_KEY_MUTANTS,
    ...IDEMPOTENCY_KEY_MUTANTS,
    ...CLEAN_UP_MUTANTS,
    ...VALUE_MUTANTS,
    ...OUTDATED_RUN_MUTANTS,
    ...STOPPED_HANDLER_MUTANTS,
    ...WRITE_MUTANTS,
    ...RACE_MUTANTS,
  ].sort((left, right) => number(left) - number(right)),
]);
