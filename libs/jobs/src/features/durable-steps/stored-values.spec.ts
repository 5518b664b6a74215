import type { AttemptRef } from '../../model/commands/commands.js';
import type { JournalWrite } from '../../model/commands/journal-commands.js';
import { journalWithoutValues } from '../../model/records/journals/hidden-journals.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { VALUES_LABEL } from '../../model/records/journals/journal-needs.js';
import { journalBytes, MAX_JOURNAL_BYTES, VALUE_REF_BYTES } from '../../model/records/journals/journal-sizes.js';
import type { CalledBy, Journal } from '../../model/records/journals/journal.js';
import { valuesOfJournal } from '../../model/records/values/named-values.js';
import { lacksSecretResults, withoutSecretResults } from '../../model/records/secrets/secret-results.js';
import type { ValueRef } from '../../model/records/values/value-ref.js';
import { journalCharge } from '../../model/storage/charges.js';
import { anEnd, aWorker } from '../../testing/machine.spec-support.js';
import { featureLabels } from '../../services/placement/worker-features.js';
import {
  aHandlerJob,
  aStoredStep,
  aValue,
  BY_ATTEMPT,
  ValueDriver,
} from '../../services/values/values.spec-support.js';

const SECRET = { task: { kind: 'handler', handler: 'work', payload: 'e30=', secretPayload: true } } as const;

let driver: ValueDriver;
beforeEach(() => {
  driver = new ValueDriver();
  driver.open(aWorker('old', { handlers: ['work'], labels: featureLabels(['journals', 'journalsV2']) }));
});

function write(attempt: AttemptRef, entry: JournalWrite['entry'], workerId = 'w1'): void {
  const reply = driver.command({ type: 'writeJournal', workerId, incarnation: 1, writes: [{ ...attempt, entry }] });
  expect(reply).toMatchObject({ results: [{ outcome: 'accepted' }] });
}

/** Starts a job that calls these jobs and waits for them. */
function call(specs: readonly JobSpec[], workerId = 'w1'): { caller: JobId; called: JobId[] } {
  const attempt = driver.assign(driver.submitOne(aHandlerJob()), workerId);
  write(attempt, { kind: 'call', name: 'parts', specs, isList: true }, workerId);
  driver.finish(workerId, attempt, anEnd('failed', { suspendedOn: 'parts' }));
  const called = journalOf(attempt.jobId).entries[0]?.children?.map(({ jobId = '' }) => jobId) ?? [];
  return { caller: attempt.jobId, called };
}

const journalOf = (jobId: JobId) => driver.job(jobId).journal as Journal;
const shareOf = (jobId: JobId) => driver.machine.inlineResultShare(driver.job(jobId).calledBy as CalledBy);

function refusalOfOlderWorker(jobId: JobId): unknown {
  const reply = driver.command({ type: 'assignJobs', assignments: [driver.proposal(jobId, 'old')] });
  return reply.type === 'jobsAssigned' ? reply.refusals[0] : reply;
}

describe("a step's stored result", () => {
  it('is charged as memory, takes no room in the journal, and keeps the job from older workers', () => {
    const attempt = driver.startJob();
    write(attempt, aStoredStep('ask', driver.upload(aValue(1), BY_ATTEMPT)));
    const journal = journalOf(attempt.jobId);
    const hidden = journalWithoutValues(journal);
    expect([valuesOfJournal(journal), valuesOfJournal(hidden)]).toEqual([[aValue(1)], []]);
    expect(journalBytes(journal)).toBe('ask'.length);
    expect(journalCharge(journal) - journalCharge(hidden)).toBe(VALUE_REF_BYTES);
    driver.finish('w1', attempt, anEnd('failed', { snoozeMs: 0 }));
    expect(refusalOfOlderWorker(attempt.jobId)).toBe('workerUnfit');
  });
});

describe("a called job's result", () => {
  it("reaches the caller's journal as a reference, which an older worker never gets", () => {
    const { caller, called } = call([aHandlerJob()], 'old');
    driver.succeedWith(called[0] as JobId, aValue(1));
    expect(journalOf(caller).entries).toMatchObject([
      { state: 'succeeded', children: [{ result: '', resultRef: aValue(1) }] },
    ]);
    expect(refusalOfOlderWorker(caller)).toBe('workerUnfit');
  });

  it('is masked without its reference if the called job has a secret payload', () => {
    const { caller, called } = call([aHandlerJob(undefined, SECRET)]);
    driver.succeedWith(called[0] as JobId, aValue(1));
    const shown = withoutSecretResults(journalOf(caller));
    expect([valuesOfJournal(shown), lacksSecretResults(shown)]).toEqual([[], true]);
  });

  it("has a share of the journal's first half, so that all results of a list fit", () => {
    const { caller, called } = call(Array.from({ length: 8 }, () => aHandlerJob()));
    for (const jobId of called) {
      const result = Buffer.alloc(shareOf(jobId) ?? 0, '1').toString('base64');
      driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('succeeded', { result }));
    }
    expect(journalOf(caller).entries[0]?.state).toBe('succeeded');
    expect(journalBytes(journalOf(caller)) / MAX_JOURNAL_BYTES).toBeCloseTo(0.5, 2);
  });

  it("has no lower limit if the caller's worker could not read a reference", () => {
    expect(shareOf(call([aHandlerJob()], 'old').called[0] as JobId)).toBeUndefined();
  });
});

describe('a restart', () => {
  function restart(jobId: JobId, payload: string | ValueRef): void {
    const given =
      typeof payload === 'string' ? { restartPayload: payload } : { restartPayload: '', restartPayloadRef: payload };
    driver.report('w1', driver.assign(jobId, 'w1'), { end: anEnd('failed', { restarted: true }), ...given });
  }

  it('needs the value store exactly while the payload is stored', () => {
    const jobId = driver.submitOne(aHandlerJob());
    for (const number of [1, 2]) {
      restart(jobId, driver.upload(aValue(number), BY_ATTEMPT));
      expect(driver.job(jobId).spec.task).toMatchObject({ payload: '', payloadRef: aValue(number) });
    }
    expect(refusalOfOlderWorker(jobId)).toBe('workerUnfit');
    driver.passRetention();
    expect([driver.has(aValue(1)), driver.has(aValue(2))]).toEqual([false, true]);
    restart(jobId, '');
    expect(driver.job(jobId).spec.task).not.toHaveProperty('payloadRef');
    expect(driver.job(jobId).spec.workerLabels).not.toHaveProperty([VALUES_LABEL]);
    expect(refusalOfOlderWorker(jobId)).toBeUndefined();
  });

  it("fails with a payload that the queue hasn't uploaded, or with a stored payload for a secret one", () => {
    const foreign = driver.submitOne(aHandlerJob());
    restart(foreign, driver.upload(aValue(1), { queue: 'other' }));
    const secret = driver.submitOne(aHandlerJob(undefined, SECRET));
    restart(secret, driver.upload(aValue(2), BY_ATTEMPT));
    expect([foreign, secret].map((jobId) => driver.job(jobId).state)).toEqual(['failed', 'failed']);
  });
});

describe('an attempt that waits for the value store', () => {
  const end = anEnd('failed', { waitsForValueStore: true, message: 'the store is full' });

  it.each(['oneLiveHolder', 'atLeastOnce', 'atMostOnce'] as const)(
    'runs again in mode %s, and counts as nothing',
    (mode) => {
      const attempt = driver.startJob(aHandlerJob(undefined, { mode }));
      driver.finish('w1', attempt, end);
      const job = driver.job(attempt.jobId);
      expect(job).toMatchObject({ state: 'waiting', waitReason: 'valueStore', lostAttempts: 0 });
      expect([job.failedAttempts, job.snoozedAttempts]).toEqual([undefined, undefined]);
      expect(job.attempts[0]?.end).toMatchObject({ outcome: 'snoozed', message: 'the store is full' });
      expect(driver.finish('w1', attempt, end)).toMatchObject({ outcomes: ['duplicate'] });
      driver.pass(5_000);
      expect(driver.job(attempt.jobId).state).toBe('ready');
    },
  );

  it('ends a job that is being cancelled', () => {
    const attempt = driver.startJob();
    driver.cancel(attempt.jobId);
    driver.finish('w1', attempt, end);
    expect(driver.job(attempt.jobId).state).toBe('cancelled');
  });
});
