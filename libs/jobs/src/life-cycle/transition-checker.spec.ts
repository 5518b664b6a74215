import type { JobId, JobState } from '../model/records/jobs/job.js';
import type { Cause } from '../model/records/jobs/phase.js';
import { TransitionChecker } from './transition-checker.js';

/** Checks a log entry in which `cause` meets a job in the state `from`, and leaves it in the state `to`. */
function checkEntry(from: JobState, cause: Cause, to: JobState): void {
  const checker = new TransitionChecker();
  const job = { jobId: 'j1' as JobId, state: from, cancelRequested: false, attempts: [] };
  checker.note(job, cause);
  job.state = to;
  checker.endEntry();
}

it('the checker accepts a transition that has a row', () => {
  expect(() => checkEntry('ready', 'assign', 'assigned')).not.toThrow();
});

it('the checker refuses a transition that has no row', () => {
  expect(() => checkEntry('ready', 'assign', 'running')).toThrow('J17 a transition is in the table');
});

it('the checker refuses a job that keeps its phase although a row without a condition applies', () => {
  expect(() => checkEntry('ready', 'assign', 'ready')).toThrow('J17 a row without a condition moves the job');
});

it('the checker refuses a job that keeps its phase although only the last of several rows has no condition', () => {
  expect(() => checkEntry('running', 'cancel', 'running')).toThrow('J17 a row without a condition moves the job');
});

it('the checker lets a job keep its phase if every row for the cause has a condition', () => {
  expect(() => checkEntry('ready', 'blocked', 'ready')).not.toThrow();
});

it('the checker lets a job keep its phase if the cause has no row', () => {
  expect(() => checkEntry('ready', 'waitStepOver', 'ready')).not.toThrow();
});
