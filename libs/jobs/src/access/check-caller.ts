import type { Command } from '../commands.js';
import type { JobSpec } from '../job.js';
import type { CommandRefusal } from '../replies.js';
import type { JobsState } from '../state/jobs-state.js';
import type { WorkerDescription } from '../worker.js';
import { deedOf } from './audit.js';
import { coversQueue, tokenState } from './tokens.js';
import type { CommandCaller } from './tokens.js';

/**
 * Why this caller may not have this command applied. A coordinator asks before it proposes, so that refusals stay out of the log. Apply asks
 * again: meanwhile the token may have been revoked, or the job moved to another queue. A role never changes, so the coordinator's check of it stands.
 */
export function checkCaller(
  state: JobsState,
  command: Command,
  caller: CommandCaller | undefined,
): CommandRefusal | undefined {
  if (command.type === 'openAgentSession') return checkWorker(state, command.worker);
  if (caller?.trusted === true || deedOf(command) === undefined) return undefined;
  const token = state.access.token(caller?.tokenId ?? '');
  if (token === undefined || tokenState(token, state.timeMs) !== 'valid')
    return state.access.mode === 'tokens' ? { code: 'tokenInvalid' } : undefined;
  if (token.queues.length === 0) return undefined;
  const queue = queuesOf(state, command).find((it) => it !== undefined && !coversQueue(token, it));
  return queue === undefined ? undefined : { code: 'wrongQueue', queue };
}

/** A worker with a token never gets the id of an agent, nor that of a worker that is online with another token: it would get their jobs. */
function checkWorker(state: JobsState, { workerId, token }: WorkerDescription): CommandRefusal | undefined {
  const known = state.workers.get(workerId);
  if (token === undefined || known === undefined || known.description.token?.tokenId === token.tokenId)
    return undefined;
  return known.description.runsExec || known.state === 'online' ? { code: 'workerIdTaken', workerId } : undefined;
}

/** All queues that a command touches: those that it names, and those of what it changes. */
function queuesOf(state: JobsState, command: Command): readonly (string | undefined)[] {
  const specs: readonly (JobSpec | undefined)[] = [
    ...('specs' in command ? command.specs : []),
    'spec' in command ? command.spec.job : undefined,
    'jobId' in command ? state.jobs.find(command.jobId)?.spec : undefined,
    'ended' in command ? command.ended?.spec : undefined,
    'scheduleId' in command ? state.schedules.get(command.scheduleId)?.job : undefined,
  ];
  const named = 'queue' in command ? command.queue : undefined;
  return [named, ...specs.flatMap((spec) => [spec?.queue, spec?.onFailure?.queue])];
}
