import { showToast } from '../components/toast.js';

export interface ScheduleChange {
  readonly warnings: readonly string[];
}

/** Returns the outcome `done` of a change. If the change has warnings, shows them with it until they are dismissed. */
export function outcomeOfChange(done: string, { warnings }: ScheduleChange): string | undefined {
  if (warnings.length === 0) return done;
  showToast(`${done} But ${warnings.join('. Also, ')}`, 'bad');
  return undefined;
}
