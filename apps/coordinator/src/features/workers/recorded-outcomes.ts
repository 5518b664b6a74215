import { attemptStates, compareFencingTokens, fencingTokenToWire, jobStates } from '@synod/contracts';
import type { AttemptEnd, AttemptRef, AttemptReport, CommandReply, JobId, JobState } from '@synod/jobs';
import type { WireRecordedOutcomeInput } from '@synod/wire';
import { isFinal, lastAttempt } from '../../kernel/state/job-lookup.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import type { EventLog } from '../events/index.js';

export interface OutcomeSources {
  readonly eventLog: Pick<EventLog, 'newestBlocks'>;
  readonly findJob: FindJob;
}

interface Recorded {
  readonly outcome: AttemptEnd['outcome'];
  readonly finalState?: JobState | undefined;
  readonly finishedAtMs?: number | undefined;
}

/** How far back the events are searched. Only a report that was resent or refused needs more than the newest entries. */
const MAX_SEARCHED_EVENTS = 50_000;

/**
 * Returns how the cluster has recorded the attempts whose ends a worker has reported. `replies` answer those reports, in
 * order. The events are searched first, because they are in memory, while a finished job has moved to the history.
 */
export async function recordedOutcomes(
  { eventLog, findJob }: OutcomeSources,
  workerId: string,
  reports: readonly AttemptReport[],
  replies: readonly CommandReply[],
): Promise<WireRecordedOutcomeInput[]> {
  const answers = replies.flatMap((reply) => (reply.type === 'attemptsReported' ? reply.outcomes : []));
  const inEvents = searchEvents(eventLog, workerId, reports);
  const outcomes: WireRecordedOutcomeInput[] = [];
  for (const [index, report] of reports.entries()) {
    if (report.end === undefined) continue;
    let recorded = inEvents.get(report) ?? (await readFromJob(findJob, workerId, report));
    // A task of a very large array that succeeds without output leaves neither an event nor a record.
    if (answers[index] === 'applied' && report.end.outcome === 'succeeded')
      recorded ??= { outcome: 'succeeded', finalState: 'succeeded' };
    if (recorded === undefined) continue;
    outcomes.push({
      fencingToken: fencingTokenToWire(report.fencingToken),
      outcome: attemptStates.toWire[recorded.outcome],
      finalState: recorded.finalState && jobStates.toWire[recorded.finalState],
      finishedAtMs: recorded.finishedAtMs,
    });
  }
  return outcomes;
}

function searchEvents(
  eventLog: OutcomeSources['eventLog'],
  workerId: string,
  reports: readonly AttemptReport[],
): Map<AttemptReport, Recorded> {
  const wanted = new Map(reports.filter(({ end }) => end).map((report) => [report.fencingToken.counter, report]));
  const found = new Map<AttemptReport, Recorded>();
  let searched = 0;
  for (const { events, timeMs } of eventLog.newestBlocks()) {
    const finalStates = new Map<JobId, JobState>();
    for (const event of events.toReversed()) {
      if (event?.type === 'jobFinished') finalStates.set(event.jobId, event.state);
      if (event?.type !== 'attemptFinished' || event.workerId !== workerId) continue;
      const report = wanted.get(event.fencingToken.counter);
      if (report?.jobId !== event.jobId || !hasSameToken(report, event)) continue;
      found.set(report, { outcome: event.end.outcome, finalState: finalStates.get(event.jobId), finishedAtMs: timeMs });
    }
    searched += events.length;
    if (found.size === wanted.size || searched >= MAX_SEARCHED_EVENTS) break;
  }
  return found;
}

async function readFromJob(findJob: FindJob, workerId: string, ref: AttemptRef): Promise<Recorded | undefined> {
  // An error would end the session, and the worker would resend its report for as long as the history is unreadable.
  const job = await findJob(ref.jobId).catch(() => undefined);
  const attempt = job?.attempts.find((other) => other.workerId === workerId && hasSameToken(other, ref));
  if (job === undefined || attempt?.end === undefined) return undefined;
  const { outcome } = attempt.end;
  return isFinal(job) && attempt === lastAttempt(job)
    ? { outcome, finalState: job.state, finishedAtMs: job.finishedAtMs }
    : { outcome, finishedAtMs: attempt.finishedAtMs };
}

function hasSameToken(left: Pick<AttemptRef, 'fencingToken'>, right: Pick<AttemptRef, 'fencingToken'>): boolean {
  return compareFencingTokens(left.fencingToken, right.fencingToken) === 0;
}
