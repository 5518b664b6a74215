import { COMMAND_TYPES } from '@synod/jobs';
import type { Command, CommandType } from '@synod/jobs';
import { DURABLE_MUST_REACH } from '../durable/must-reach.js';
import { PIPELINES_MUST_REACH } from '../pipelines/must-reach.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';

/** The commands that can't occur in this world, each with the reason. Every other command must be reached. */
export const IMPOSSIBLE_COMMANDS: Readonly<Partial<Record<CommandType, string>>> = {
  release: 'only a group that was restored or recovered is held, and this world keeps its first group',
  forgetDeletions: 'a deletion is remembered for eleven minutes, which is longer than a run',
  resetTime: 'the leader asks the other members for their clocks, and they serve no status here',
  setSecret: 'coordinators have no key here, because the cipher’s random nonces would make two runs of a seed differ',
  deleteSecret: 'there is no named secret',
  rekeySecret: 'there is no named secret',
  setValueStore: 'coordinators have no value store here',
  beginValueUpload: 'there is no value store',
  renewValueUpload: 'there is no value store',
  abortValueUpload: 'there is no value store',
  commitValue: 'there is no value store',
  commitValues: 'there is no value store',
  reviseAdoption: 'there is no value store',
  setSso: 'tokens are verified outside the virtual time, so two runs of a seed would differ',
  startSession: 'there is no provider',
  renewSession: 'there is no provider',
  revokeSessions: 'there is no provider',
  addPods: 'there is no Kubernetes',
  claimPod: 'there is no Kubernetes',
  notePods: 'there is no Kubernetes',
  fenceWrite: 'only the clients of the world `writes` give their writes an identity',
};

/** The uses of a command that are features of their own. */
const VARIANTS: Readonly<Record<string, (command: Command) => boolean>> = {
  'a corrected retry': (command) => 'corrected' in command,
  'a retry from the history': (command) => 'ended' in command,
  'a move to another queue': (command) => command.type === 'changeJob' && command.queue !== undefined,
  'an apply': (command) => 'apply' in command && command.type.startsWith('set'),
  'a prune': (command) => 'apply' in command && !command.type.startsWith('set'),
  'a schedule with working days': (command) => command.type === 'setSchedule' && 'workdays' in command.spec,
  'a job with files': (command) => 'specs' in command && command.specs.some(({ task }) => 'files' in task),
  'a job with parameters': (command) => 'specs' in command && command.specs.some((spec) => 'inputs' in spec),
  'a unique job': (command) => 'specs' in command && command.specs.some((spec) => 'uniqueKey' in spec),
  'a job with the duplicate policy drop': (command) =>
    'specs' in command && command.specs.some((spec) => spec.onDuplicate === 'drop'),
  'a report with a refill': (command) => 'refill' in command,
  'a requested retry': (command) =>
    command.type === 'reportAttempts' && command.reports.some((report) => report.retryAdvice?.isRequested),
  'a loss that a host caused': (command) =>
    command.type === 'reportAttempts' && command.reports.some((report) => report.causedByHost),
};

const REQUIRED = [...COMMAND_TYPES.filter((type) => !(type in IMPOSSIBLE_COMMANDS)), ...Object.keys(VARIANTS)];

export const MUST_REACH: Readonly<Record<string, string>> = {
  ...Object.fromEntries(REQUIRED.map((name) => [`applied ${name}`, `the state machine accepted ${name}`])),
  ...PIPELINES_MUST_REACH,
  ...DURABLE_MUST_REACH,
  'answered CancelJobs': 'jobs were cancelled in bulk',
  'answered RetryJobs': 'jobs were retried in bulk',
  'answered ChangeJobs': 'jobs were changed in bulk',
  budgetExhausted: 'a request was refused because of the backlog’s budget',
  memoryFull: 'a request was refused because a coordinator had no memory for it',
  restoredFromImage: 'a coordinator restored its state from a checkpoint',
  snapshotInstalled: 'a coordinator installed a snapshot of another',
};

/** Counts the commands of an entry that the state machine has accepted. */
export function countCommands({ commands }: ObservedEntry, event: CountEvent): void {
  for (const { body, reply } of commands) {
    if (reply.type === 'refused' && reply.refusal.code === 'backlogOverBudget') event('budgetExhausted');
    if (reply.type === 'refused') continue;
    event(`applied ${body.type}`);
    for (const [name, matches] of Object.entries(VARIANTS)) if (matches(body)) event(`applied ${name}`);
  }
}
