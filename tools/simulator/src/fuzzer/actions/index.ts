import type { ActionTypes } from './action-type.js';
import { CRASH_LOOP_ACTIONS } from './crash-loops.js';
import { DEFINITION_ACTIONS } from './definitions.js';
import { IDEMPOTENCY_KEY_ACTIONS } from './idempotency-keys.js';
import { JOB_ACTIONS } from './jobs.js';
import { LEADER_ACTIONS } from './leader.js';
import { LIMIT_ACTIONS } from './limits.js';
import { MESSAGE_ACTIONS } from './messages.js';
import { NESTING_ACTIONS } from './nesting.js';
import { OPERATOR_ACTIONS } from './operator.js';
import { SSO_ACTIONS } from './sso.js';
import { ORDER_ACTIONS } from './orders.js';
import { PAST_TIME_ACTIONS } from './past-times.js';
import { PIPELINE_ACTIONS } from './pipelines.js';
import { POD_ACTIONS } from './pods.js';
import { QUEUE_KEY_ACTIONS } from './queue-keys.js';
import { RACE_ACTIONS } from './races.js';
import { RECALL_ACTIONS } from './recalls.js';
import { REPLICA_ACTIONS } from './replicas.js';
import { SCHEDULE_ACTIONS } from './schedules.js';
import { WORKER_ACTIONS } from './workers.js';
import { VALUE_ACTIONS } from './values.js';
import { WRITE_ACTIONS } from './writes.js';

/** All types of action, by the name that scripts use. */
export const ACTION_TYPES: ActionTypes = {
  ...JOB_ACTIONS,
  ...NESTING_ACTIONS,
  ...MESSAGE_ACTIONS,
  ...RACE_ACTIONS,
  ...ORDER_ACTIONS,
  ...WORKER_ACTIONS,
  ...RECALL_ACTIONS,
  ...CRASH_LOOP_ACTIONS,
  ...SCHEDULE_ACTIONS,
  ...PAST_TIME_ACTIONS,
  ...PIPELINE_ACTIONS,
  ...DEFINITION_ACTIONS,
  ...QUEUE_KEY_ACTIONS,
  ...LIMIT_ACTIONS,
  ...LEADER_ACTIONS,
  ...OPERATOR_ACTIONS,
  ...SSO_ACTIONS,
  ...POD_ACTIONS,
  ...VALUE_ACTIONS,
  ...WRITE_ACTIONS,
  ...IDEMPOTENCY_KEY_ACTIONS,
  ...REPLICA_ACTIONS,
};
