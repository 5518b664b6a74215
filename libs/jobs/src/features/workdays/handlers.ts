import { compareText } from '../../collections/compare.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { reviseForWorkdays } from '../schedules/handlers.js';
import { workdaysUnknown } from '../schedules/workdays-unknown.js';
import { MAX_WORKDAY_SETS, workdaysSpec } from '../../model/records/schedules/workdays.js';
import type { DeleteWorkdays, SetWorkdays } from '../../model/records/schedules/workdays.js';

/** How many of the schedules that use a set are named when its deletion is refused. */
const MAX_NAMED_SCHEDULES = 10;

/** Creates or replaces a set of working days. Setting the same days again changes nothing. */
export function setWorkdays(state: JobsState, entry: EntryContext, { name, days }: SetWorkdays): StoredReply {
  const known = state.workdays.get(name);
  if (known === undefined) {
    if (state.workdays.size >= MAX_WORKDAY_SETS) {
      return { type: 'refused', refusal: { code: 'tooManyWorkdays', limit: MAX_WORKDAY_SETS } };
    }
    state.workdays.set({ name, order: state.nextOrder(), days });
    return { type: 'workdaysChanged', change: 'created' };
  }
  if (workdaysSpec.equal(known.days, days)) return { type: 'workdaysChanged', change: 'unchanged' };
  state.workdays.set({ ...known, days });
  for (const schedule of schedulesUsing(state, name)) reviseForWorkdays(state, entry, schedule);
  return { type: 'workdaysChanged', change: 'updated' };
}

/** Deletes a set of working days, unless a schedule uses it. */
export function deleteWorkdays(state: JobsState, { name }: DeleteWorkdays): StoredReply {
  const known = state.workdays.get(name);
  if (known === undefined) return { type: 'refused', refusal: workdaysUnknown(name, state.workdays.all()) };
  const users = schedulesUsing(state, name);
  if (users.length > 0) {
    const scheduleIds = users.slice(0, MAX_NAMED_SCHEDULES).map(({ scheduleId }) => scheduleId);
    return { type: 'refused', refusal: { code: 'workdaysInUse', name, scheduleIds, count: users.length } };
  }
  state.workdays.delete(known);
  return { type: 'workdaysChanged', change: 'deleted' };
}

/** Returns the schedules that use a set, sorted by id so that the order is the same on every replica. */
function schedulesUsing(state: JobsState, name: string) {
  return [...state.schedules.entries()]
    .filter(({ rules }) => rules.workdays === name)
    .sort((left, right) => compareText(left.scheduleId, right.scheduleId));
}
