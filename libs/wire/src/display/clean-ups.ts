import type { ShownJob, Word } from './shown-job.js';

type CleanUpPhase = Word<'CleanUpState'> | 'awaitsCalledJobs' | 'awaitsUniqueKey' | 'awaitsAttempt';

interface StoppedHandler {
  readonly jobId: string;
  readonly attempt: number;
  readonly steps: readonly string[];
}

/** Why a clean-up has ended without being finished. */
export const UNFINISHED_CLEAN_UP_REASONS = {
  failed: 'it failed',
  timedOut: 'its time ran out',
  aborted: 'the cancellation was forced',
  overlapped: 'some work may not have been undone',
} as const;

/** How far a job's clean-up has come. Undefined if the job has none. */
export function cleanUpPhaseOf({ cleanUp, waitReason }: ShownJob): CleanUpPhase | undefined {
  if (cleanUp?.state !== 'running') return cleanUp?.state;
  if (cleanUp.awaitsCalledJobs) return 'awaitsCalledJobs';
  if (waitReason === 'uniqueKey') return 'awaitsUniqueKey';
  return cleanUp.heldSinceMs === undefined ? 'running' : 'awaitsAttempt';
}

/** Names the handler that a clean-up has overtaken, and the steps that it was running. */
export function overlapText({ jobId, attempt, steps }: StoppedHandler): string {
  const names = steps.map((name) => ` "${name}"`).join(',');
  return `the clean-up began while attempt ${attempt} of ${jobId} was still running${names}`;
}
