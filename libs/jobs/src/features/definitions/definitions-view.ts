import { unreachable } from '@synod/base';
import type { JobsState } from '../../model/jobs-state.js';
import { MAX_NOTIFICATIONS } from '../../services/notifications/handlers.js';
import { MAX_NAMED_LIMITS } from '../../model/records/queues/limit.js';
import { MAX_WORKDAY_SETS } from '../../model/records/schedules/workdays.js';
import type { DefinitionCommand } from './definition-commands.js';
import { judgeDefinition } from './judge.js';
import type { Judgement } from './judge.js';
import { definitionKey } from '../../model/records/cluster/definition.js';
import type { DefinitionId, DefinitionKind } from '../../model/records/cluster/definition.js';

/** How many definitions of one kind the cluster has, and how many it may have. */
export interface DefinitionCapacity {
  readonly used: number;
  readonly limit: number;
}

/** Read-only queries about applied definitions. */
export interface DefinitionsView {
  /** Returns the set that a definition belongs to, or undefined if it is in none. */
  setOf(id: DefinitionId): string | undefined;
  /** Returns the definitions of a set, in the order in which they were first applied. */
  inSet(set: string): readonly DefinitionId[];
  /** Returns what a command would do now, as part of an apply under `set`. */
  judge(command: DefinitionCommand, set: string): Judgement;
  capacity(kind: DefinitionKind): DefinitionCapacity;
}

/** Creates the view. `state` is a function because installing a snapshot replaces the state object. */
export function definitionsView(state: () => JobsState): DefinitionsView {
  return {
    setOf: (id) => state().applied.get(definitionKey(id))?.set || undefined,
    inSet: (set) =>
      state()
        .applied.all()
        .filter((applied) => applied.set === set),
    judge: (command, set) => judgeDefinition(state(), command, set),
    capacity: (kind) => capacityOf(state(), kind),
  };
}

function capacityOf(state: JobsState, kind: DefinitionKind): DefinitionCapacity {
  switch (kind) {
    case 'workdays':
      return { used: state.workdays.size, limit: MAX_WORKDAY_SETS };
    case 'queue':
      return { used: state.queues.setupCount, limit: state.options.maxQueues };
    case 'limit':
      return { used: state.limits.size, limit: MAX_NAMED_LIMITS };
    case 'notification':
      return { used: state.notifications.size, limit: MAX_NOTIFICATIONS };
    case 'schedule':
      return { used: state.schedules.size, limit: state.options.maxSchedules };
    default:
      return unreachable(kind);
  }
}
