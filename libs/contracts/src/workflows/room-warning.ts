import { resultRoomWarning, type JobSpec } from '@synod/jobs';

/** Returns the warning about the first workflow among these jobs that has more items than it can keep results for. */
export function roomWarningOf(specs: readonly JobSpec[]): string | undefined {
  for (const { task, inputs } of specs) {
    const warning = task.kind === 'workflow' ? resultRoomWarning(task.steps, inputs) : undefined;
    if (warning !== undefined) return warning;
  }
  return undefined;
}
