import type { Command } from './commands.js';
import { isNotificationCommand } from '../features/notifications/commands.js';
import type { JobSpec } from '../features/jobs/job.js';
import { isParent } from '../features/workflows/children-entry.js';
import { usesSecrets } from '../features/jobs/secrets.js';

/** What begins when a level is chosen through the log, and not before: new behaviour starts on all replicas at the same slot. */
export interface FeatureLevel {
  readonly level: number;
  /** What the state machine does from this level on, that it doesn't do below. */
  readonly starts: string;
}

/**
 * All levels that this program supports, rising without gaps. Whoever changes what a command does adds a level here and
 * asks for it in the handler; the old behaviour stays for logs that were written below it.
 */
export const FEATURE_LEVELS: readonly FeatureLevel[] = [
  { level: 3, starts: 'all that the first release could do' },
  { level: 4, starts: 'finished jobs leave the state at once, and can be run again from history' },
  { level: 5, starts: 'coordinators join and leave, and a restored group is held' },
  {
    level: 6,
    starts: 'a job that keeps losing attempts waits between them, and one that never started may always run again',
  },
  {
    level: 7,
    starts:
      'a queue that was reset never has a revision again that it had before; it is kept when a worker was lost, and where a job comes from; tokens and the audit; secrets of jobs',
  },
  {
    level: 8,
    starts:
      'notifications; schedules keep their last result, and may be late; workflows, arrays, resources and constraints',
  },
  { level: 9, starts: 'a large submission goes through the log in slices' },
];

/** The level that every group begins at, without a command. */
export const FIRST_FEATURE_LEVEL = 3;

/** The level from which a job leaves the state with the entry in which it ended, unless somebody may still ask for it there. */
export const SETTLED_JOBS_LEAVE_LEVEL = 4;

/** The level from which an entry of the log may name other members of the group. */
export const MEMBERS_CHANGE_LEVEL = 5;

/** The level from which lost attempts are followed by a wait, and those that never started are told apart. */
export const LOSS_BACK_OFF_LEVEL = 6;

/** The level from which queues have their revisions from the counter of the state, as schedules do. */
export const REVISIONS_RISE_LEVEL = 7;

/** The level from which a worker that was lost keeps when that was, and how many of its jobs moved. */
export const WORKER_LOSS_LEVEL = 7;

/** The level from which a submission may say where its jobs come from. */
export const JOB_SOURCE_LEVEL = 7;

/** The level from which there are tokens, and commands say who asked for them. */
export const ACCESS_LEVEL = 7;

const ACCESS_COMMANDS: ReadonlySet<Command['type']> = new Set([
  'setAccess',
  'createToken',
  'revokeToken',
  'noteRequest',
]);

/** The level from which a job may name secrets, and mark values as secret. */
const SECRETS_LEVEL = 7;

/** The level from which there are notifications, and schedules keep their last result. */
export const NOTIFICATIONS_LEVEL = 8;

/** The level from which a job may have parts, resources and constraints. */
const WORKFLOWS_LEVEL = 8;

/** The level from which a submission may be staged in slices. */
export const STAGING_LEVEL = 9;

function needsWorkflowsLevel(spec: JobSpec): boolean {
  if (isParent(spec) || (spec.resources ?? spec.constraints ?? spec.waitForWorker) !== undefined) return true;
  return spec.onFailure !== undefined && needsWorkflowsLevel(spec.onFailure);
}

/** The level that a command needs: below it, it is refused, and who proposes it should not, for an older member can't read it. */
export function neededFeatureLevel(command: Command): number {
  if (command.type === 'stageJobs' || 'staged' in command) return STAGING_LEVEL;
  if (isNotificationCommand(command)) return NOTIFICATIONS_LEVEL;
  if (command.type === 'setSchedule' && command.spec.lateMs !== undefined) return NOTIFICATIONS_LEVEL;
  if (command.type === 'submitJobs' && command.specs.some(needsWorkflowsLevel)) return WORKFLOWS_LEVEL;
  if (command.type === 'setSchedule' && needsWorkflowsLevel(command.spec.job)) return WORKFLOWS_LEVEL;
  if ('part' in command) return WORKFLOWS_LEVEL;
  if (ACCESS_COMMANDS.has(command.type)) return ACCESS_LEVEL;
  if (command.type === 'release') return MEMBERS_CHANGE_LEVEL;
  if ('source' in command && command.source !== undefined) return JOB_SOURCE_LEVEL;
  if (command.type === 'submitJobs' && command.specs.some(usesSecrets)) return SECRETS_LEVEL;
  if (command.type === 'setSchedule' && usesSecrets(command.spec.job)) return SECRETS_LEVEL;
  return command.type === 'retryJob' && command.ended !== undefined ? SETTLED_JOBS_LEAVE_LEVEL : FIRST_FEATURE_LEVEL;
}

/** The highest level that this program supports. */
export const MAX_FEATURE_LEVEL = 9;
