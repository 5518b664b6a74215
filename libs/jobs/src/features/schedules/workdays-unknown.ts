import { compareText } from '../../collections/compare.js';
import type { CommandRefusal } from '../../model/commands/replies.js';
import type { WorkdaySet } from '../../model/records/schedules/workdays.js';

/** The refusal for a set of working days that doesn't exist. It names the sets that do. */
export function workdaysUnknown(name: string, sets: readonly WorkdaySet[]): CommandRefusal {
  return { code: 'workdaysUnknown', name, known: sets.map((set) => set.name).sort(compareText) };
}
