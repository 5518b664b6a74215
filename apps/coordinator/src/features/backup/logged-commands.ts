import { commandsOf } from '@synod/consensus';
import type { Entry } from '@synod/consensus';
import { decodeCommands } from '@synod/contracts';
import type { Command, CommandEnvelope } from '@synod/jobs';

/** One command of a log entry. It has either an `envelope`, or a `problem` that says why it can't be decoded. */
export type LoggedCommand = { readonly sizeBytes: number } & (
  | { readonly envelope: CommandEnvelope }
  | { readonly envelope: undefined; readonly problem: string }
);

/**
 * Decodes each item of an entry by itself, so that one that can't be decoded doesn't hide the others. Joined commands
 * each count an equal share of their item's size.
 */
export function loggedCommands(entry: Entry): readonly LoggedCommand[] {
  return commandsOf(entry).flatMap((bytes): LoggedCommand[] => {
    try {
      const envelopes = decodeCommands(bytes);
      return envelopes.map((envelope) => ({ sizeBytes: Math.round(bytes.length / envelopes.length), envelope }));
    } catch (error) {
      return [{ sizeBytes: bytes.length, envelope: undefined, problem: (error as Error).message }];
    }
  });
}

/** Says in a few words what a command acts on, such as `schedule nightly`. Never contains a secret. May be empty. */
export function targetOf(command: Command): string {
  if (command.type === 'sendMessage' && command.job !== undefined) return `a job in queue ${command.job.queue}`;
  if ('jobId' in command) return `job ${command.jobId}`;
  if ('scheduleId' in command) return `schedule ${command.scheduleId}`;
  if ('queue' in command) return `queue ${command.queue}`;
  if ('name' in command) return command.name;
  switch (command.type) {
    case 'submitJobs':
    case 'stageJobs': {
      const staged = command.type === 'submitJobs' ? (command.staged?.jobCount ?? 0) : 0;
      const count = command.specs.length + staged;
      const queues = named(
        'queue',
        command.specs.map(({ queue }) => queue),
      );
      return `${count} ${count === 1 ? 'job' : 'jobs'}${queues === '' ? '' : ` in ${queues}`}`;
    }
    case 'assignJobs':
      return named(
        'job',
        command.assignments.map(({ jobId }) => jobId),
      );
    case 'reportAttempts':
      return named(
        'job',
        command.reports.map(({ jobId }) => jobId),
      );
    case 'writeJournal':
      return named(
        'job',
        command.writes.map(({ jobId }) => jobId),
      );
    case 'loseAttempts':
      return named(
        'job',
        command.attempts.map(({ jobId }) => jobId),
      );
    case 'fireSchedules':
      return named(
        'schedule',
        command.due.map(({ scheduleId }) => scheduleId),
      );
    case 'createToken':
      return `token ${command.token.tokenId}`;
    case 'revokeToken':
      return `token ${command.tokenId}`;
    case 'revokeSessions':
      return `user ${command.user}`;
    case 'setAccess':
      return `mode ${command.mode}`;
    default:
      return 'workerId' in command ? `worker ${command.workerId}` : '';
  }
}

const MAX_NAMES = 3;

function named(noun: string, names: readonly string[]): string {
  const distinct = [...new Set(names)];
  if (distinct.length <= 1) return distinct.map((name) => `${noun} ${name}`).join();
  const more = distinct.length > MAX_NAMES ? ` and ${distinct.length - MAX_NAMES} more` : '';
  return `${noun}s ${distinct.slice(0, MAX_NAMES).join(', ')}${more}`;
}
