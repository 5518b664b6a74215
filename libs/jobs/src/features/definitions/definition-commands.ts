import { unreachable } from '@synod/base';
import type { Command } from '../../model/commands/commands.js';
import type { JobsState } from '../../model/jobs-state.js';
import { isSameNotification } from '../../services/notifications/handlers.js';
import { limitSettings } from '../../model/records/queues/limit.js';
import { NO_QUEUE_SETTINGS, queueSettings } from '../../model/records/queues/queue.js';
import { isSameSchedule } from '../schedules/handlers.js';
import { workdaysSpec } from '../../model/records/schedules/workdays.js';
import { definitionKey } from '../../model/records/cluster/definition.js';
import type { DefinitionId } from '../../model/records/cluster/definition.js';

const SETTERS = ['setWorkdays', 'setQueue', 'setLimit', 'setNotification', 'setSchedule'] as const;
const DELETERS = ['deleteWorkdays', 'resetQueue', 'deleteLimit', 'deleteNotification', 'deleteSchedule'] as const;
const TYPES: ReadonlySet<string> = new Set([...SETTERS, ...DELETERS]);

export type SetDefinition = Extract<Command, { readonly type: (typeof SETTERS)[number] }>;
export type DeleteDefinition = Extract<Command, { readonly type: (typeof DELETERS)[number] }>;
export type DefinitionCommand = SetDefinition | DeleteDefinition;

export function isDefinitionCommand(command: Command): command is DefinitionCommand {
  return TYPES.has(command.type);
}

export function isDeletion(command: DefinitionCommand): command is DeleteDefinition {
  return DELETERS.some((type) => type === command.type);
}

/** Returns the definition that a command sets or deletes. */
export function definitionIdOf(command: DefinitionCommand): DefinitionId {
  switch (command.type) {
    case 'setWorkdays':
    case 'deleteWorkdays':
      return { kind: 'workdays', name: command.name };
    case 'setQueue':
    case 'resetQueue':
      return { kind: 'queue', name: command.queue };
    case 'setLimit':
    case 'deleteLimit':
      return { kind: 'limit', name: command.name };
    case 'setNotification':
    case 'deleteNotification':
      return { kind: 'notification', name: command.name };
    case 'setSchedule':
    case 'deleteSchedule':
      return { kind: 'schedule', name: command.scheduleId };
    default:
      return unreachable(command);
  }
}

/** Whether the definition exists. A queue that only has jobs or is only paused has no definition. */
export function isDefined(state: JobsState, id: DefinitionId): boolean {
  switch (id.kind) {
    case 'workdays':
      return state.workdays.get(id.name) !== undefined;
    case 'queue':
      if (state.applied.get(definitionKey(id)) !== undefined) return true;
      return !queueSettings.equal(settingsOf(state, id.name), NO_QUEUE_SETTINGS);
    case 'limit':
      return state.limits.find(id.name) !== undefined;
    case 'notification':
      return state.notifications.get(id.name) !== undefined;
    case 'schedule':
      return state.schedules.get(id.name) !== undefined;
    default:
      return unreachable(id.kind);
  }
}

/** Whether the cluster already has the definition that the command sets, secrets included. */
export function isInPlace(state: JobsState, command: SetDefinition): boolean {
  switch (command.type) {
    case 'setWorkdays': {
      const known = state.workdays.get(command.name);
      return known !== undefined && workdaysSpec.equal(known.days, command.days);
    }
    case 'setQueue':
      return queueSettings.equal(settingsOf(state, command.queue), command.settings);
    case 'setLimit': {
      const known = state.limits.find(command.name);
      return known !== undefined && limitSettings.equal(known.settings, command.settings);
    }
    case 'setNotification': {
      const known = state.notifications.get(command.name);
      return known !== undefined && isSameNotification(known, command);
    }
    case 'setSchedule': {
      const known = state.schedules.get(command.scheduleId);
      return known !== undefined && isSameSchedule(known, command);
    }
    default:
      return unreachable(command);
  }
}

/**
 * Whether the command leaves the definition as it is, apart from a webhook's or a notification's key. Job files hold no
 * such key, so replacing it doesn't make the definition differ from its file.
 */
export function changesAtMostKey(state: JobsState, command: SetDefinition): boolean {
  if (command.type === 'setNotification') return isInPlace(state, { ...command, keepsKey: true });
  if (command.type !== 'setSchedule') return isInPlace(state, command);
  const key = state.schedules.get(command.scheduleId)?.rules.webhook?.key;
  const { webhook } = command.spec;
  if (key === undefined || webhook === undefined) return isInPlace(state, command);
  return isInPlace(state, { ...command, spec: { ...command.spec, webhook: { ...webhook, key } } });
}

export function settingsOf(state: JobsState, queue: string) {
  return state.queues.find(queue)?.setup?.settings ?? NO_QUEUE_SETTINGS;
}
