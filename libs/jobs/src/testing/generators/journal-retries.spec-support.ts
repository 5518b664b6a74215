import type { RetryJob } from '../../model/commands/commands.js';
import type { JobRecord } from '../../model/records/jobs/job.js';
import { journalsOfNote } from '../../model/records/journals/kept-journals.js';
import { uses } from './situation.spec-support.js';
import type { Situation } from './situation.spec-support.js';

type JournalFields = Pick<RetryJob, 'fromEntry' | 'fresh' | 'childJournal' | 'calledJobs' | 'missingCalledJobs'>;

/** Returns the fields with which a retry cuts a journal, and supplies journals and called jobs from the history. */
export function retryOfJournal(situation: Situation, job: JobRecord | undefined): JournalFields {
  if (job === undefined || !uses(situation, 13, 0.9)) return {};
  const { dice, retired } = situation;
  const journals = job.journal === undefined ? (job.parts?.notes.flatMap(journalsOfNote) ?? []) : [job.journal];
  const entries = journals.flatMap((journal) => journal.entries);
  const ofChild = retired.findLast(({ part, journal }) => part?.parent === job.jobId && journal !== undefined);
  const calledIds = entries.flatMap(({ children = [] }) => children.flatMap(({ jobId }) => jobId ?? []));
  const calledJobs = retired.filter(({ jobId }) => calledIds.includes(jobId) && dice.chance(0.7));
  const isCut = dice.chance(entries.length > 0 ? 0.4 : 0.1);
  const cut = dice.chance(0.5) ? { fromEntry: dice.pick(entries)?.name ?? 'unknown' } : ({ fresh: true } as const);
  return {
    ...(isCut && cut),
    ...(ofChild !== undefined && { childJournal: ofChild.journal }),
    ...(dice.chance(0.9) && { calledJobs, missingCalledJobs: calledIds }),
  };
}
