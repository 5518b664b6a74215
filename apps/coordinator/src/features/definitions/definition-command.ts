import {
  ContractError,
  notificationNameFromWire,
  notificationSpecFromWire,
  setLimitFromWire,
  setQueueFromWire,
  setWorkdaysFromWire,
} from '@synod/contracts';
import type { GivenDefinition } from '@synod/contracts';
import type { JobsView, SetDefinition } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { generatedSigningKey, offeredSigningKey, setNotificationCommand } from '../notifications/index.js';
import { refuseDroppedSettings } from '../queues/index.js';
import { refuseDroppedFields, setScheduleCommand } from '../schedules/index.js';
import { keyOfFirstAnswer } from '../writes/index.js';

export interface PreparedDefinition {
  readonly command: SetDefinition;
  /** The key that was generated for a schedule's webhook, and that the command carries. */
  readonly webhookKey?: string | undefined;
}

/**
 * Validates a definition with the code of its own RPC, and returns the command that this RPC would propose. `view` must
 * be up to date. Throws `invalidRequest`, with paths that begin with the definition's path.
 */
export async function prepareDefinition(
  view: JobsView,
  definition: GivenDefinition,
  submitter: string,
  call: CallContext,
): Promise<PreparedDefinition> {
  try {
    return await prepare(view, definition, submitter, call);
  } catch (error) {
    if (!(error instanceof ContractError) || error.facts.code !== 'invalidRequest') throw error;
    const violations = error.facts.violations.map(({ field, ...rest }) => ({
      field: `${definition.path}.${fieldInDefinition(field, definition)}`,
      ...rest,
    }));
    throw new ContractError({ code: 'invalidRequest', violations }, `${definition.path}: ${error.message}`);
  }
}

async function prepare(
  view: JobsView,
  { name, wire }: GivenDefinition,
  submitter: string,
  call: CallContext,
): Promise<PreparedDefinition> {
  const modules = { view, readPoint: () => Promise.resolve() };
  if (wire.workdays) return { command: setWorkdaysFromWire({ name, spec: wire.workdays }) };
  if (wire.queue) {
    const command = setQueueFromWire({ queue: name, settings: wire.queue });
    await refuseDroppedSettings(modules, command, call);
    return { command };
  }
  if (wire.limit) return { command: setLimitFromWire({ name, settings: wire.limit }) };
  if (wire.notification) {
    const spec = notificationSpecFromWire({ name, spec: wire.notification });
    return { command: setNotificationCommand(notificationNameFromWire({ name }), spec) };
  }
  const request = { scheduleId: name, spec: wire.schedule ?? null, paused: wire.paused, submitter, file: wire.file };
  await refuseDroppedFields(modules, request, call);
  return setScheduleCommand(modules, request);
}

/** Translates the path of a field in a request such as SetSchedule into its path in a Definition. */
function fieldInDefinition(field: string, { kind }: GivenDefinition): string {
  return field === 'schedule_id' || field === 'queue' ? 'name' : field.replace(/^(spec|settings)\b/, kind);
}

/** Returns the key that was generated for a definition, in case the cluster has none for it yet. */
export function offeredKeyOf({ command, webhookKey }: PreparedDefinition): string | undefined {
  return command.type === 'setNotification' ? offeredSigningKey(command) : webhookKey;
}

/** Returns the key that was generated for an applied command, if the cluster has stored that key. Otherwise empty. */
export function generatedKeyOf(view: JobsView, { command, webhookKey }: PreparedDefinition, call: CallContext): string {
  if (command.type === 'setNotification') return generatedSigningKey(view, command, call);
  const stored = command.type === 'setSchedule' ? view.schedule(command.scheduleId)?.spec.webhook?.key : undefined;
  return (stored === webhookKey ? stored : keyOfFirstAnswer(call, stored)) ?? '';
}
