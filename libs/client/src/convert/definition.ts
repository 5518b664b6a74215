import type { ReadDefinition, ReadDefinitionChange, WireDefinitionInput } from '@synod/wire';
import type { Definition, DefinitionChange, DefinitionKind, ShownDefinition } from '../admin/definition-types.js';
import { setLimitRequest } from '../admin/limits.js';
import { setNotificationRequest, type NotificationSpec } from '../admin/notifications.js';
import { setQueueRequest } from '../admin/queues.js';
import { setWorkdaysRequest } from '../schedules/workdays.js';
import { checked, fieldsOf, invalid, within } from './checks.js';
import { scheduleSpecOf, scheduleSpecToWire } from './schedule.js';

/** Converts a definition to its protobuf form. @throws SynodClientError `invalidArgument` */
export function definitionToWire(definition: Definition): WireDefinitionInput {
  const { schedule, queue, limit, workdays, notification, ...rest } = fieldsOf('Definition', definition, 'definition');
  const common = checked('Definition', rest);
  const { name } = common;
  if ([schedule, queue, limit, workdays, notification].filter((spec) => spec !== undefined).length !== 1)
    throw invalid('spec', 'must be exactly one of `schedule`, `queue`, `limit`, `workdays` and `notification`');
  return {
    ...common,
    schedule: schedule && within('schedule', () => scheduleSpecToWire(schedule)),
    queue: queue && within('queue', () => setQueueRequest(name, queue).settings),
    limit: limit && within('limit', () => setLimitRequest(name, limit).settings),
    workdays: workdays && within('workdays', () => setWorkdaysRequest(name, workdays).spec),
    notification: notification && within('notification', () => setNotificationRequest(name, notification).spec),
  };
}

export function changeFromWire({ conflictMessage, ...change }: ReadDefinitionChange): DefinitionChange {
  const { before, after, conflict, denial, problem } = change;
  return {
    ...change,
    kind: change.kind as DefinitionKind,
    action: change.action as DefinitionChange['action'],
    before: before && shownDefinition(before),
    after: after && shownDefinition(after),
    conflict: conflict === '' ? undefined : { cause: conflict, message: conflictMessage },
    denial: denial || undefined,
    problem: problem || undefined,
  };
}

function shownDefinition({
  name,
  set,
  schedule,
  queue,
  limit,
  workdays,
  notification,
}: ReadDefinition): ShownDefinition {
  return {
    name,
    ...(set === '' ? {} : { set }),
    ...(schedule && { schedule: scheduleSpecOf(schedule) }),
    ...(queue && { queue }),
    ...(limit && { limit }),
    ...(workdays && { workdays }),
    ...(notification && { notification: notification as NotificationSpec }),
  };
}
