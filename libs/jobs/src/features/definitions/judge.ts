import type { JobsState } from '../../model/jobs-state.js';
import { contentRevision } from './content-revision.js';
import { definitionIdOf, isDefined, isDeletion, isInPlace } from './definition-commands.js';
import type { DefinitionCommand } from './definition-commands.js';
import { definitionKey } from '../../model/records/cluster/definition.js';
import type { AppliedRecord, DefinitionConflict } from '../../model/records/cluster/definition.js';

/**
 * What a command of an apply does. `move` changes only the definition's set. `adopt` changes neither the definition nor
 * its set, and records that the definition is as it was applied.
 */
export type DefinitionAction = 'create' | 'update' | 'move' | 'adopt' | 'delete' | 'none';

export interface Judgement {
  readonly action: DefinitionAction;
  readonly conflict: DefinitionConflict | undefined;
  /** Undefined if the definition was never applied. */
  readonly known: AppliedRecord | undefined;
  /** The revision that a command has to name, if it names one. It changes whenever the definition does. */
  readonly revision: number;
}

/**
 * Decides what a command would do as part of an apply under `set`. Both the plan and the state machine use this
 * function, so a plan is exact for as long as the state doesn't change.
 */
export function judgeDefinition(state: JobsState, command: DefinitionCommand, set: string): Judgement {
  const id = definitionIdOf(command);
  const known = state.applied.get(definitionKey(id));
  const judged = (action: DefinitionAction, cause?: DefinitionConflict['cause']): Judgement => ({
    action,
    conflict: cause && { cause, ...id, set: known?.set ?? '', ...(known?.edit && { edit: known.edit }) },
    known,
    revision: cause === 'notApplied' ? contentRevision(state, id) : (known?.revision ?? 0),
  });
  if (!isDefined(state, id)) return judged(isDeletion(command) ? 'none' : 'create');
  const ifEdited = known?.edit === undefined ? undefined : 'edited';
  if (isDeletion(command)) return judged('delete', set !== '' && known?.set === set ? ifEdited : 'otherSet');

  const isOfOtherSet = known !== undefined && known.set !== '' && known.set !== set;
  if (!isInPlace(state, command)) {
    if (known === undefined) return judged('update', 'notApplied');
    return judged('update', isOfOtherSet ? 'otherSet' : ifEdited);
  }
  if (set !== '' && set !== known?.set) return judged('move', isOfOtherSet ? 'otherSet' : undefined);
  return judged(known === undefined || known.edit !== undefined ? 'adopt' : 'none');
}
