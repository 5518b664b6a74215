import { assert } from '@synod/base';
import { refusedWrite, WRITE_ACCEPTED } from '../model/commands/journal-commands.js';
import type { JournalWriteResult } from '../model/commands/journal-commands.js';
import type { JobsState } from '../model/jobs-state.js';
import { JOURNALS_V2_LEVEL, VALUES_LEVEL } from '../model/records/feature-levels.js';
import { FINAL_JOB_STATES } from '../model/records/jobs/job.js';
import { featuresOfJournal } from '../model/records/journals/journal-needs.js';
import { journalBytes } from '../model/records/journals/journal-sizes.js';
import { withEntry } from '../model/records/journals/journal.js';
import type { Journal, JournalEntry } from '../model/records/journals/journal.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { journalLimits } from '../model/records/journals/journal-limits.js';

/**
 * Gives an unfinished job another journal, or none, and updates the job's charges, class and revision. It checks no
 * limit. To change the journal of a finished job, reopen the job first.
 */
export function replaceJournal({ jobs, backlog }: JobsState, job: JobEntry, journal: Journal | undefined): void {
  assert(!FINAL_JOB_STATES.has(job.state), 'J1 a finished job never changes', () => job.jobId);
  const changesClass = featuresOfJournal(journal) !== featuresOfJournal(job.journal);
  if (changesClass) backlog.shared.count(job, -1);
  backlog.countAttempts(job, -1);
  jobs.setJournal(job, journal);
  backlog.countAttempts(job, 1);
  if (changesClass) backlog.shared.count(job, 1);
}

/**
 * Stores an entry that the job's active attempt has written, unless the journal would exceed its limits. Any entry but
 * an interrupted step is progress, which gives the job its tries back.
 */
export function recordEntry(state: JobsState, job: JobEntry, recorded: JournalEntry): JournalWriteResult {
  const journal = withEntry(job.journal, recorded);
  const excess = exceededLimit(state, journal, recorded.name);
  if (excess !== undefined) return refusedWrite(excess);
  if (recorded.state !== 'interrupted') resetTries(job);
  replaceJournal(state, job, journal);
  return WRITE_ACCEPTED;
}

export function resetTries(job: JobEntry): void {
  job.failedAttempts = 0;
  job.lostAttempts = 0;
  job.drainedAttempts = 0;
}

/** Says which limit a journal exceeds with its new entry `name`. Returns undefined if it exceeds none. */
export function exceededLimit(
  { featureLevel, valueStore }: JobsState,
  journal: Journal,
  name: string,
): string | undefined {
  const limits = journalLimits(journal);
  if (journal.entries.length > limits.entries) {
    // Replies are part of the state, so their texts depend on the feature level too.
    const advice = featureLevel >= JOURNALS_V2_LEVEL ? 'call restart to empty the journal' : 'continue in another job';
    return `"${name}" doesn't fit into the job's journal, which holds at most ${limits.entries} steps and waits: do more in each step, or ${advice}`;
  }
  const bytes = journalBytes(journal);
  if (bytes <= limits.bytes) return undefined;
  const lacksStore = featureLevel >= VALUES_LEVEL && valueStore.record?.marker === undefined;
  const remedy = lacksStore ? ', or start the coordinators with --value-store' : '';
  return `with "${name}", the job's journal would take ${bytes} bytes, and the limit is ${limits.bytes}: keep large data in a store, and return its address${remedy}`;
}
