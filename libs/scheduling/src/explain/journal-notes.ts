import type { CleanUpState, JobRecord } from '@synod/jobs';
import { stepsText } from './stopped-handler-reasons.js';

const CLEAN_UP_TEXTS: Readonly<Record<CleanUpState, string>> = {
  running: 'is cleaning up',
  finished: 'has finished cleaning up',
  failed: 'its clean-up has failed',
  timedOut: 'ran out of time for cleaning up',
  aborted: 'its clean-up was stopped by force',
  overlapped: 'may not have undone all of its work',
};

/** Continues a job's summary with its clean-up and its unread messages. Empty if it has neither. */
export function journalNotes(job: JobRecord): string {
  return cleanUpNote(job) + unreadNote(job) + passedOnNote(job);
}

function passedOnNote({ journal }: JobRecord): string {
  return journal?.passedOn === undefined ? '' : `; it has passed unread messages on to ${journal.passedOn.jobId}`;
}

function cleanUpNote({ jobId, journal }: JobRecord): string {
  if (journal?.cleanUp === undefined) return '';
  const { state, failure, awaitsCalledJobs, overtook } = journal.cleanUp;
  const cause = failure === undefined ? 'it was cancelled' : `it has failed (${failure.type})`;
  const progress = awaitsCalledJobs ? 'cleans up when its called jobs have ended' : CLEAN_UP_TEXTS[state];
  const overlap = overtook
    ? `; the clean-up began while attempt ${overtook.attempt} of ${overtook.jobId} was still running${stepsText(overtook)}`
    : '';
  const advice = state === 'running' ? ` (to stop that: synod job cancel ${jobId} --force)` : '';
  return `; ${cause}, and ${progress}${advice}${overlap}`;
}

function unreadNote({ journal, waitReason }: JobRecord): string {
  const count = journal?.mailbox?.length ?? 0;
  // The pending reason of a job that waits for a message names the unread topics.
  if (count === 0 || waitReason === 'message') return '';
  return `; it has ${count} unread ${count === 1 ? 'message' : 'messages'}`;
}
