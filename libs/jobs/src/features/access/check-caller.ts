import type { Command } from '../../model/commands/commands.js';
import { isLimitCommand } from '../../model/commands/limit-commands.js';
import { WORKER_TOKEN_CHANGE_LEVEL } from '../../model/records/feature-levels.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import { queuesOfSpec, allStepsOf } from '../../model/records/workflows/step-graph.js';
import type { CommandRefusal } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import { auditEventOf } from './audit-event.js';
import { coversQueue, signIn, tokenState } from '../../model/records/cluster/tokens.js';
import type { CommandCaller, TokenRecord } from '../../model/records/cluster/tokens.js';
import { hasUniqueKey } from '../../model/tables/jobs/unique-keys.js';
import { upstreamsOf } from '../../model/records/schedules/upstreams.js';
import { originalOf, reservedFor } from '../../life-cycle/reserved-keys.js';

/**
 * Returns why this caller may not run this command, or undefined if it may.
 *
 * It runs twice. The coordinator calls it before proposing the command, to keep refused commands out of the log. The
 * state machine calls it again when applying the command, because the token may have been revoked or the job moved to
 * another queue in between. The token's role is not checked here: it never changes, so the coordinator checks it only
 * once.
 */
export function checkCaller(
  state: JobsState,
  command: Command,
  caller: CommandCaller | undefined,
): CommandRefusal | undefined {
  if (caller?.trusted === true) return undefined;
  const isOfWorker = auditEventOf(command) === undefined;
  // A command from a worker agent or a coordinator may come without a caller. There is then no token to check.
  if (isOfWorker && caller === undefined) return undefined;
  // A wrong time must not lock out the token that corrects it. The coordinator has checked the expiry by its own clock.
  const token = validToken(state, caller?.tokenId, command.type === 'resetTime' ? 0 : state.timeMs);
  if (token === undefined && (state.access.mode === 'tokens' || caller?.needsToken)) return { code: 'tokenInvalid' };
  if (isOfWorker) return checkWorker(state, command, caller?.tokenId);
  if (token === undefined || token.queues.length === 0) return undefined;
  const limit = isLimitCommand(command) ? state.limits.find(command.name) : undefined;
  if (limit?.queues.some((queue) => !coversQueue(token, queue))) return { code: 'limitNotCovered', name: limit.name };
  const queues = [...queuesOf(state, command), ...queuesOfUpstreams(state, command)];
  const queue = queues.find((it) => it !== undefined && !coversQueue(token, it));
  return queue === undefined ? undefined : { code: 'wrongQueue', queue };
}

function validToken(state: JobsState, tokenId = '', timeMs = state.timeMs): TokenRecord | undefined {
  const token = state.access.token(tokenId);
  return token !== undefined && tokenState(token, timeMs) === 'valid' ? token : undefined;
}

/**
 * Refuses a command for a worker that was registered with a different access token than `tokenId`. The only exception
 * is opening a new session under the worker's id. That is allowed when two conditions hold. First, the registered
 * worker doesn't run `exec` tasks. Second, that worker is offline, or its token is no longer valid, or both tokens are
 * sessions of one subject under one rule, or the same process comes back with unlimited rights.
 */
function checkWorker(state: JobsState, command: Command, tokenId: string | undefined): CommandRefusal | undefined {
  const workerId = 'worker' in command ? command.worker.workerId : 'workerId' in command ? command.workerId : '';
  const known = state.workers.get(workerId);
  const owner = known?.description.token?.tokenId;
  if (known === undefined || owner === tokenId) return undefined;
  const isFree = known.state !== 'online' || (owner !== undefined && validToken(state, owner) === undefined);
  const mayTake =
    command.type === 'openAgentSession' &&
    !known.description.runsExec &&
    known.description.launcher === undefined &&
    (isFree ||
      isSameSignIn(state, owner, tokenId) ||
      (command.worker.incarnation === known.incarnation && mayChangeToken(state, tokenId)));
  return mayTake ? undefined : { code: 'workerIdTaken', workerId };
}

/**
 * The worker of a local cluster gains or loses its token when that cluster is restarted in the other access mode. Such a
 * caller may do everything anyway: it has an admin's token, or it has none and the cluster is open.
 */
function mayChangeToken(state: JobsState, tokenId = ''): boolean {
  if (state.featureLevel < WORKER_TOKEN_CHANGE_LEVEL) return false;
  return tokenId === '' || validToken(state, tokenId)?.role === 'admin';
}

function isSameSignIn({ access }: JobsState, leftTokenId = '', rightTokenId = ''): boolean {
  const left = access.token(leftTokenId)?.signIn;
  const right = access.token(rightTokenId)?.signIn;
  return left !== undefined && right !== undefined && signIn.equal(left, right);
}

/** Returns all queues that a command touches, either by name or through the jobs and schedules that it changes. */
function queuesOf(state: JobsState, command: Command): readonly (string | undefined)[] {
  if (command.type === 'deleteJob') return command.queues;
  if (command.type === 'setLimit') return command.settings.queues;
  if (command.type === 'setSecret' || command.type === 'deleteSecret' || command.type === 'rekeySecret') {
    // Whoever may change a secret's queues can obtain its value, so the token must cover the present ones too.
    const wanted = command.type === 'setSecret' ? command.queues : undefined;
    return [...(wanted ?? []), ...(state.secrets.get(command.name)?.queues ?? [])];
  }
  const specs: readonly (JobSpec | undefined)[] = [
    ...('specs' in command ? command.specs : []),
    ...('specs' in command ? command.specs.filter(hasUniqueKey).flatMap((it) => specsOfKey(state, it)) : []),
    'spec' in command ? command.spec.job : undefined,
    'jobId' in command ? state.jobs.find(command.jobId)?.spec : undefined,
    command.type === 'sendMessage' ? command.job : undefined,
    command.type === 'sendMessage' && command.job ? reservedFor(state, command.job)?.job?.spec : undefined,
    'ended' in command ? command.ended?.spec : undefined,
    'corrected' in command ? command.corrected : undefined,
    'scheduleId' in command ? state.schedules.get(command.scheduleId)?.job : undefined,
  ];
  const named = 'queue' in command ? command.queue : undefined;
  const ofSteps = specs.flatMap((spec) => (spec === undefined ? [] : allStepsOf(spec))).map(({ job }) => job.queue);
  return [named, ...ofSteps, ...specs.flatMap((spec) => [spec?.queue, spec?.onFailure?.queue])];
}

/** Returns the specs of the jobs that a submission with a unique key would be merged into, or would cancel. */
function specsOfKey(state: JobsState, spec: JobSpec): readonly (JobSpec | undefined)[] {
  return [originalOf(state, spec)?.job?.spec, state.jobs.unique.cancelTarget(spec)?.spec];
}

/** Returns the queues of the schedules that the command's new definitions wait for. Waiting needs the right to read. */
function queuesOfUpstreams({ schedules }: JobsState, command: Command): readonly string[] {
  const specs = [
    ...('specs' in command ? command.specs : []),
    ...('spec' in command ? [command.spec.job] : []),
    ...(command.type === 'sendMessage' && command.job ? [command.job] : []),
    ...('corrected' in command && command.corrected ? [command.corrected] : []),
  ];
  return specs.flatMap(upstreamsOf).flatMap((scheduleId) => {
    const job = schedules.get(scheduleId)?.job;
    return job === undefined ? [] : queuesOfSpec(job);
  });
}
