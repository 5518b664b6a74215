import type { Command } from '../../model/commands/commands.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { CommandRefusal, StoredReply } from '../../model/commands/replies.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import { changesAtMostKey, definitionIdOf, isDeletion } from './definition-commands.js';
import type { DefinitionCommand } from './definition-commands.js';
import { judgeDefinition } from './judge.js';
import type { Judgement } from './judge.js';
import { definitionKey } from '../../model/records/cluster/definition.js';
import type { ApplyTerms } from '../../model/records/cluster/definition.js';

/** Runs a command's ordinary handler. */
type Handle = (command: Command) => StoredReply;

const CHANGES = {
  create: 'created',
  update: 'updated',
  move: 'updated',
  adopt: 'adopted',
  delete: 'deleted',
  none: 'unchanged',
} as const;

/** Runs a command that sets or deletes a definition, and keeps the record of applied definitions up to date. */
export function changeDefinition(
  state: JobsState,
  command: DefinitionCommand,
  principal: string,
  handle: Handle,
): StoredReply {
  if (command.apply !== undefined) return applyDefinition(state, command, command.apply, handle);
  const known = state.applied.get(definitionKey(definitionIdOf(command)));
  if (known === undefined || (!isDeletion(command) && changesAtMostKey(state, command))) return handle(command);
  const reply = handle(command);
  if (reply.type === 'refused') return reply;
  if (isDeletion(command)) state.applied.delete(known);
  else {
    const by = principal || (command.type === 'setSchedule' ? (command.source?.submitter ?? '') : '');
    state.applied.set({ ...known, revision: state.nextOrder(), edit: { by, atMs: state.timeMs } });
  }
  return reply;
}

function applyDefinition(state: JobsState, command: DefinitionCommand, terms: ApplyTerms, handle: Handle): StoredReply {
  const judgement = judgeDefinition(state, command, terms.set);
  const { action, known } = judgement;
  const done = { type: 'definitionApplied', change: CHANGES[action] } as const;
  // The revision is not checked if nothing is left to do, so a client may repeat a call whose answer was lost.
  if (action === 'none') return done;
  const refusal = refusalOf(judgement, terms);
  if (refusal !== undefined) return { type: 'refused', refusal };
  if (action !== 'move' && action !== 'adopt') {
    const reply = handle(keepingPause(state, command));
    if (reply.type === 'refused') return reply;
  }
  if (action === 'create' && terms.pausesQueue) {
    if (command.type === 'setQueue') handle({ type: 'pauseQueue', queue: command.queue, paused: true, reason: '' });
    if (command.type === 'setLimit') handle({ type: 'pauseLimit', name: command.name, paused: true, reason: '' });
  }
  if (action === 'delete' && known !== undefined) state.applied.delete(known);
  else {
    const revision = state.nextOrder();
    const set = terms.set || (known?.set ?? '');
    state.applied.set({ order: known?.order ?? revision, ...definitionIdOf(command), set, revision });
  }
  return done;
}

function refusalOf({ action, conflict, revision }: Judgement, terms: ApplyTerms): CommandRefusal | undefined {
  if (terms.ifRevision !== undefined && terms.ifRevision !== revision) return { code: 'revisionMismatch', revision };
  if (conflict === undefined) return undefined;
  const isForeignDeletion = action === 'delete' && conflict.cause === 'otherSet';
  return terms.force && !isForeignDeletion ? undefined : { code: 'definitionConflict', conflict };
}

/** Resetting a queue would resume it, so a paused queue that is pruned only loses its settings. */
function keepingPause(state: JobsState, command: DefinitionCommand): Command {
  if (command.type !== 'resetQueue' || state.queues.block(command.queue, state.timeMs) !== 'queuePaused')
    return command;
  return { type: 'setQueue', queue: command.queue, settings: NO_QUEUE_SETTINGS, ifRevision: undefined };
}
