import { CLUSTER_CALLS } from './cluster.js';
import type { Calls } from './context.js';
import { FILE_CALLS } from './files.js';
import { JOB_CHANGE_CALLS } from './job-changes.js';
import { JOB_READ_CALLS } from './job-reads.js';
import { MEMBER_CALLS } from './members.js';
import { SCHEDULE_CALLS } from './schedules.js';
import { SETTING_CALLS } from './settings.js';
import { SSO_CALLS } from './sso.js';
import { WORKER_CALLS } from './workers.js';

/** The calls of all RPCs, in the order in which they are made. */
export const CALLS: Calls = {
  ...JOB_READ_CALLS,
  ...SCHEDULE_CALLS,
  ...SETTING_CALLS,
  ...SSO_CALLS,
  ...JOB_CHANGE_CALLS,
  ...WORKER_CALLS,
  ...FILE_CALLS,
  ...CLUSTER_CALLS,
  ...MEMBER_CALLS,
};
