import type { JobRecord } from './job.js';

/** The fields that decide whether a job waits for a signal. */
export interface SignalWaitFields {
  readonly waitReason?: JobRecord['waitReason'] | undefined;
  readonly journal?:
    | {
        readonly waitsFor?: string | undefined;
        readonly entries?: readonly { readonly name: string; readonly signals?: readonly string[] | undefined }[];
      }
    | undefined;
}

/** Whether a signal can end the job's wait: that of a `wait` step, of `waitForSignal`, or of a select with signals. */
export function awaitsSignal({ waitReason, journal }: SignalWaitFields): boolean {
  if (waitReason !== 'select') return waitReason === 'signal';
  const select = journal?.entries?.findLast(({ name }) => name === journal.waitsFor);
  return (select?.signals?.length ?? 0) > 0;
}
