import type { JobRecord, JobsView, OverlapPolicy } from '@synod/jobs';
import { turnReason } from './turn-reason.js';

const firing = { scheduleId: 'nightly', origin: 'timer' };
const REGULAR = { jobId: 'j2', firing } as JobRecord;
const RETRIED = { jobId: 'j1', firing, retriedAtMs: 1_000 } as JobRecord;

/** Returns a view in which the regular run has the turn. Without `overlap`, the schedule has been deleted. */
function viewWith(overlap?: OverlapPolicy): JobsView {
  return {
    job: () => REGULAR,
    schedule: () => overlap && { spec: { overlap } },
    scheduleJobs: () => ({ active: [REGULAR.jobId], waiting: [RETRIED.jobId] }),
  } as unknown as JobsView;
}

it('pausing the schedule is suggested only while the schedule exists', () => {
  expect(turnReason(viewWith('skip'), RETRIED).remedy).toContain('synod schedule pause nightly');
  expect(turnReason(viewWith(), RETRIED).remedy).toBe('wait for it');
});

it('a run that waits to clean up names the command that ends its wait', () => {
  const cancelled = { ...RETRIED, journal: { cleanUp: { state: 'running' } } } as JobRecord;
  expect(turnReason(viewWith('skip'), cancelled).remedy).toContain('synod job cancel j1 --force');
});

it('a retried run is not called a backfill after its schedule has changed to allowAll', () => {
  expect(turnReason(viewWith('allowAll'), RETRIED).message).toContain('retried while nightly ran one job at a time');
});
