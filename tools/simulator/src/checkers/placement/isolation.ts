import type { JobRecord } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { ObservedEntry } from '../observed-entry.js';

const FIRST_LEVEL_WITH_ISOLATION = 19;

/** Checks each new attempt against the attempts that its worker had already. It uses none of the state machine's rules. */
export function checkIsolation({ view, events, levelBefore }: ObservedEntry): void {
  if (levelBefore < FIRST_LEVEL_WITH_ISOLATION) return;
  for (const event of events) {
    if (event.type !== 'attemptAssigned' || view.worker(event.workerId)?.launcher !== undefined) continue;
    const attempts = view.activeAttempts(event.workerId);
    const position = attempts.findIndex(({ fencingToken }) => fencingToken.counter === event.fencingToken.counter);
    const group = attempts.slice(0, position + 1).map(({ jobId }) => view.job(jobId) as JobRecord);
    const suspects = group.filter(isSuspect);
    const detail = () => group.map((job) => `${job.jobId} ${job.lostAttempts}/${job.spec.maxLostAttempts}`).join(', ');
    if (suspects.length === 0 || group.some(mayJustHaveBeenCleared)) continue;
    expectThat(suspects.length === group.length, 'a suspect shares its worker only with suspects', detail);
    for (const suspect of suspects) {
      expectThat(
        group.length - 1 <= allowedNeighbours(suspect),
        'a suspect has no more neighbours than it may',
        detail,
      );
    }
  }
}

function isSuspect({ lostAttempts, spec }: JobRecord): boolean {
  return lostAttempts >= 10 || (lostAttempts >= 2 && 2 * lostAttempts >= spec.maxLostAttempts);
}

/** Counts back from the last attempt, which has no neighbours: 0, 1, 2, 4 and then at most 8. */
function allowedNeighbours({ lostAttempts, spec }: JobRecord): number {
  return [0, 1, 2, 4][spec.maxLostAttempts - 1 - lostAttempts] ?? 8;
}

/** A later command of the same entry may have reset the losses with which the job was assigned. */
function mayJustHaveBeenCleared({ lostAttempts, attempts }: JobRecord): boolean {
  return lostAttempts === 0 && (attempts.at(-1)?.attempt ?? 0) > 2;
}
