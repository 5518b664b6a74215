import { unreachable } from '@synod/base';
import { HashLanes } from '../../record-declarations/hash-lanes.js';
import type { JobsState } from '../../model/jobs-state.js';
import { jobSpec } from '../../model/records/jobs/job.js';
import { notificationSpec } from '../../model/records/cluster/notification.js';
import { limitSettings } from '../../model/records/queues/limit.js';
import { queueSettings } from '../../model/records/queues/queue.js';
import { scheduleRules } from '../../model/records/schedules/schedule.js';
import { workdaysSpec } from '../../model/records/schedules/workdays.js';
import { settingsOf } from './definition-commands.js';
import type { DefinitionId } from '../../model/records/cluster/definition.js';

/**
 * Stands in for the revision of a definition that was never applied, and so has no record. It is a hash of the stored
 * definition, including its secrets, and is never 0.
 */
export function contentRevision(state: JobsState, id: DefinitionId): number {
  const lanes = new HashLanes().begin(0);
  mixDefinition(lanes, state, id);
  return (lanes.finish().a >>> 0) + 1;
}

function mixDefinition(lanes: HashLanes, state: JobsState, { kind, name }: DefinitionId): void {
  switch (kind) {
    case 'workdays': {
      const set = state.workdays.get(name);
      return set && workdaysSpec.mix(lanes, set.days);
    }
    case 'queue':
      return queueSettings.mix(lanes, settingsOf(state, name));
    case 'limit': {
      const limit = state.limits.find(name);
      return limit && limitSettings.mix(lanes, limit.settings);
    }
    case 'notification': {
      const notification = state.notifications.get(name);
      return notification && notificationSpec.mix(lanes, notification.spec);
    }
    case 'schedule': {
      const schedule = state.schedules.get(name);
      if (schedule === undefined) return;
      scheduleRules.mix(lanes, schedule.rules);
      return jobSpec.mix(lanes, schedule.job);
    }
    default:
      return unreachable(kind);
  }
}
