import { jobWithoutSecrets } from '../../model/records/secrets/secrets.js';
import { matchesFilter } from '../../model/records/jobs/job-filter.js';
import type { JobSpec, RetryPolicy } from '../../model/records/jobs/job.js';
import { MAX_JOURNAL_BYTES, MAX_JOURNAL_ENTRIES } from '../../model/records/journals/journal-sizes.js';
import { anEnd, aSpec, aWorker, refused, reported } from '../../testing/machine.spec-support.js';
import { workerFits } from '../../services/placement/worker-fit.js';
import { WorkflowDriver } from '../workflows/workflows.spec-support.js';
import { aDurableWorker, anError, aResult, aSleep, entriesOf, HANDLER, write } from './journals.spec-support.js';

const ACCEPTED = { outcome: 'accepted' };
const STALE = { outcome: 'stale' };
const refusedWith = (text: string) => ({ outcome: 'refused', message: expect.stringContaining(text) as string });

const TWO_TRIES: RetryPolicy = {
  maxAttempts: 2,
  backoff: 'fixed',
  initialMs: 0,
  maxMs: 0,
  jitterPercent: 0,
  notRetriedExitCodes: [],
  notRetriedErrors: [],
};

function assigned(spec: Partial<JobSpec> = {}, level?: number) {
  const driver = new WorkflowDriver({}, level);
  driver.open(aDurableWorker('w1'));
  const jobId = driver.submitOne({ ...HANDLER, ...spec });
  return { driver, jobId, ref: driver.assign(jobId, 'w1') };
}

describe('journal writes', () => {
  it('a step is stored with its value and times, and counts as the start of its attempt', () => {
    const { driver, jobId, ref } = assigned();
    driver.nowMs += 100;
    const step = { kind: 'step', name: 'charge', durationMs: 30, value: '{"id":1}', isCaught: false } as const;
    expect(write(driver, ref, step)).toEqual([ACCEPTED]);
    const { state, journal } = driver.job(jobId);
    expect(state).toBe('running');
    expect(journal?.entries).toEqual([
      {
        name: 'charge',
        kind: 'step',
        state: 'succeeded',
        attempt: 1,
        startedAtMs: driver.nowMs - 30,
        finishedAtMs: driver.nowMs,
        value: '{"id":1}',
      },
    ]);
    expect(driver.start('w1', ref)).toEqual(reported('duplicate'));
  });

  it('a repeated write is accepted and changes nothing, even with another value', () => {
    const { driver, jobId, ref } = assigned();
    write(driver, ref, aResult('a', '1'), anError('b', false), aSleep('c', 500));
    const before = driver.job(jobId);
    driver.nowMs += 100;
    const results = write(driver, ref, aResult('a', '2'), anError('b', false), aSleep('c', 9));
    expect(results).toEqual([ACCEPTED, ACCEPTED, ACCEPTED]);
    expect(driver.job(jobId)).toEqual(before);
  });

  it('a write of a lost attempt, of another worker or with a wrong token is stale and stores nothing', () => {
    const { driver, jobId, ref: lost } = assigned();
    driver.command({ type: 'loseAttempts', attempts: [lost], reason: 'unheard' });
    expect(write(driver, lost, aResult('a'))).toEqual([STALE]);
    const current = driver.assign(jobId, 'w1');
    expect(write(driver, lost, aResult('a'))).toEqual([STALE]);
    expect(write(driver, { ...current, fencingToken: lost.fencingToken }, aResult('a'))).toEqual([STALE]);
    const writes = [{ ...current, entry: aResult('a') }];
    const reply = driver.command({ type: 'writeJournal', workerId: 'w2', incarnation: 1, writes });
    expect(reply).toEqual({ type: 'journalWritten', results: [STALE] });
    expect(driver.job(jobId).journal).toBeUndefined();
  });

  it('a write is refused for an atMostOnce job, for a command, and below feature level 13', () => {
    const once = assigned({ mode: 'atMostOnce' });
    expect(write(once.driver, once.ref, aResult('a'))).toEqual([refusedWith('atMostOnce')]);
    const command = assigned({ task: aSpec().task });
    expect(write(command.driver, command.ref, aResult('a'))).toEqual([refusedWith('handler job')]);
    const reply = assigned({}, 12).driver.command({ type: 'writeJournal', workerId: 'w1', incarnation: 1, writes: [] });
    expect(reply).toEqual(refused({ code: 'featureLevelTooLow', needed: 13, level: 12 }));
  });

  it('a name that changes its kind is refused, and the next write of the command is accepted', () => {
    const { driver, jobId, ref } = assigned();
    const results = write(driver, ref, aResult('a'), aSleep('a', 5), aResult('b'));
    expect(results).toEqual([ACCEPTED, refusedWith('"a" is a step'), ACCEPTED]);
    expect(entriesOf(driver, jobId)).toEqual(['a succeeded', 'b succeeded']);
  });

  it('an interrupted step is replaced at the end of the journal, and a caught error stays', () => {
    const { driver, jobId, ref } = assigned({ retry: TWO_TRIES });
    write(driver, ref, anError('a', false), anError('b', true));
    driver.finish('w1', ref, anEnd('failed'));
    expect(entriesOf(driver, jobId)).toEqual(['a interrupted', 'b failed']);
    write(driver, driver.assign(jobId, 'w1'), aResult('a'), aResult('b'));
    expect(entriesOf(driver, jobId)).toEqual(['b failed', 'a succeeded']);
  });

  it('a new entry gives a job its tries back, but a repeated or interrupted one does not', () => {
    const { driver, jobId, ref } = assigned({ retry: TWO_TRIES });
    const counts = () => [driver.job(jobId).failedAttempts ?? 0, driver.job(jobId).lostAttempts];
    write(driver, ref, aResult('a'));
    driver.finish('w1', ref, anEnd('failed'));
    driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('lost'));
    const third = driver.assign(jobId, 'w1');
    write(driver, third, aResult('a'), anError('b', false));
    expect(counts()).toEqual([1, 1]);
    write(driver, third, aResult('b'));
    expect(counts()).toEqual([0, 0]);
  });

  it('a journal refuses the entry beyond its limit of entries', () => {
    const { driver, ref } = assigned();
    const steps = Array.from({ length: MAX_JOURNAL_ENTRIES + 1 }, (_, index) => aResult(`s${index}`));
    expect(write(driver, ref, ...steps).slice(-2)).toEqual([ACCEPTED, refusedWith('at most 1000 steps')]);
  });

  it('a journal counts UTF-8 bytes up to its limit, where an uncaught error is dropped and not refused', () => {
    const { driver, jobId, ref } = assigned();
    const value = `"${'ü'.repeat((MAX_JOURNAL_BYTES - 4) / 2)}"`;
    const results = write(driver, ref, aResult('a', value), aResult('b', ''), aResult('c', ''), anError('d', false));
    expect(results).toEqual([ACCEPTED, ACCEPTED, refusedWith(`${MAX_JOURNAL_BYTES + 1} bytes`), ACCEPTED]);
    expect(entriesOf(driver, jobId)).toEqual(['a succeeded', 'b succeeded']);
  });

  it('a result is charged to the backlog until its job ends, and is accepted although the backlog is full', () => {
    const { driver, ref } = assigned();
    const usedBytes = () => driver.machine.backlog().usedBytes;
    const before = usedBytes();
    driver.command({ type: 'setBacklogBudget', budgetBytes: before });
    expect(write(driver, ref, aResult('a', '1'.repeat(5_000)))).toEqual([ACCEPTED]);
    expect(usedBytes()).toBeGreaterThan(before + 5_000);
    driver.finish('w1', ref);
    expect(usedBytes()).toBe(0);
  });

  it('a job with a journal is neither planned for an older worker nor assigned to it', () => {
    const { driver, jobId, ref } = assigned();
    const older = aWorker('old', { handlers: ['order'] });
    driver.open(older);
    write(driver, ref, aResult('a'));
    driver.finish('w1', ref, anEnd('lost'));
    const plain = driver.submitOne(HANDLER);
    const fitting = [...driver.machine.readyClasses()].filter((needs) => workerFits(older, needs));
    expect(fitting.flatMap((it) => [...it.jobs()].map((job) => job.jobId))).toEqual([plain]);
    const reply = driver.command({ type: 'assignJobs', assignments: [driver.proposal(jobId, 'old')] });
    expect(reply).toEqual({ type: 'jobsAssigned', refusals: ['workerUnfit'] });
    expect(driver.job(jobId).spec.workerLabels).toEqual({});
  });

  it('the values in the journal of a secret payload are neither exported nor found by a text search', () => {
    const { driver, jobId, ref } = assigned({ task: { ...HANDLER.task, secretPayload: true } });
    write(driver, ref, aResult('a', '"needle"'), anError('b', true));
    const job = driver.job(jobId);
    expect(JSON.stringify(jobWithoutSecrets(job))).not.toMatch(/needle|no funds/);
    expect(matchesFilter(job, { states: [], queue: '', text: 'needle' })).toBe(false);
  });
});
