import type { Command } from '../../model/commands/commands.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { anEnd, aScheduleSpec, aSpec, refused } from '../../testing/machine.spec-support.js';
import type { JobSpec, RetryPolicy } from '../../model/records/jobs/job.js';
import { anArray, aStep, aWorkflow, WorkflowDriver } from '../workflows/workflows.spec-support.js';
import { specCharge } from '../../model/storage/charges.js';
import { REPORT_RESERVE_BYTES } from '../../model/tables/backlog/memory-charges.js';

const KIB = 1024;
const PLENTY = 2 ** 40;
const ACCEPTED = { type: 'jobsSubmitted' };
const FULL = { refusal: { code: 'memoryFull', memberId: 'small' } };
const RETRY: RetryPolicy = {
  maxAttempts: 3,
  backoff: 'exponential',
  initialMs: 1_000,
  maxMs: 60_000,
  jitterPercent: 0,
  notRetriedExitCodes: [],
  notRetriedErrors: [],
};

let driver: WorkflowDriver;

const submit = (...specs: JobSpec[]) => driver.command({ type: 'submitJobs', specs, idempotencyKey: '' });
const reserve = () => driver.machine.backlog().reserve;

function setLimits(totalBytes: number, heapBytes = PLENTY) {
  const limits = [
    { memberId: 'large', totalBytes: PLENTY, heapBytes: PLENTY },
    { memberId: 'small', totalBytes, heapBytes },
  ];
  return driver.command({ type: 'setMemoryLimits', limits });
}

function withPayload(bytes: number, changes: Partial<JobSpec> = {}): JobSpec {
  const payload = Buffer.alloc(bytes).toString('base64');
  return aSpec({ task: { kind: 'handler', handler: 'send-payment-reminder', payload }, ...changes });
}

function setSchedule(scheduleId: string, job: JobSpec): Command {
  return { type: 'setSchedule', scheduleId, spec: aScheduleSpec({ job }), paused: false };
}

/** Submits the spec until it is refused, and returns how often it was accepted. */
function fill(spec: JobSpec): number {
  let accepted = 0;
  while (submit(spec).type !== 'refused') accepted += 1;
  return accepted;
}

beforeEach(() => {
  driver = new WorkflowDriver();
});

afterEach(() => {
  const { machine, options } = driver;
  const restored = restoreJobsStateMachine(options, machine.appliedSlot, machine.records(), machine.stateHash());
  expect(restored.backlog()).toEqual(machine.backlog());
  expect(restored.changedBytes).toBe(0);
});

describe('the memory limits of the voters', () => {
  it('are refused below feature level 13', () => {
    driver = new WorkflowDriver({}, 12);
    expect(setLimits(1)).toEqual(refused({ code: 'featureLevelTooLow', needed: 13, level: 12 }));
  });

  it('refuse a job that the smallest voter has no room for, until another job is cancelled', () => {
    const spec = withPayload(KIB);
    setLimits(2 * specCharge(spec));
    const jobId = driver.submitOne(spec);
    expect(submit(spec)).toMatchObject(ACCEPTED);
    expect(submit(spec)).toMatchObject({ refusal: { ...FULL.refusal, kind: 'memory' } });
    driver.command({ type: 'cancelJob', jobId, reason: '' });
    expect(submit(spec)).toMatchObject(ACCEPTED);
  });

  it('are shown in place of the budget only while they are lower, and survive a change of the budget', () => {
    setLimits(100 * KIB);
    driver.command({ type: 'setBacklogBudget', budgetBytes: 50 * KIB });
    expect(driver.machine.backlog().budgetBytes).toBe(50 * KIB);
    expect(driver.machine.backlog().limitedBy).toBeUndefined();
    driver.command({ type: 'setBacklogBudget', budgetBytes: 200 * KIB });
    const limitedBy = { memberId: 'small', kind: 'memory' };
    expect(driver.machine.backlog()).toMatchObject({ budgetBytes: 100 * KIB, limitedBy });
  });

  it('count workflows fully against the heap, and packed jobs with a quarter', () => {
    const workflow = aSpec(aWorkflow(aStep('a'), aStep('b')));
    setLimits(PLENTY, 10 * specCharge(workflow));
    expect(fill(workflow)).toBe(10);
    expect(submit(aSpec())).toMatchObject({ refusal: { ...FULL.refusal, kind: 'heap' } });

    driver = new WorkflowDriver();
    setLimits(PLENTY, 10 * specCharge(withPayload(KIB)));
    expect(fill(withPayload(KIB))).toBeGreaterThan(35);
  });

  it.each([
    ['x', 9],
    ['é', 5],
    ['語', 3],
    ['\u0001', 2],
  ])('count a text of %j by its bytes, so that %d jobs fit', (character, fitting) => {
    setLimits(10 * 10 * KIB);
    expect(fill(aSpec({ labels: { note: character.repeat(10 * KIB) } }))).toBe(fitting);
  });

  it('count the slices of a large submission before it is accepted, and only once', () => {
    const specs = [withPayload(10 * KIB)];
    setLimits(25 * KIB);
    const stage = (stagingId: string) => driver.command({ type: 'stageJobs', stagingId, specs });
    stage('a');
    stage('b');
    expect(stage('c')).toMatchObject(FULL);
    const staged = { stagingId: 'a', jobCount: 1, specsHashA: 1, specsHashB: 1 };
    expect(driver.command({ type: 'submitJobs', specs: [aSpec()], idempotencyKey: '', staged })).toMatchObject(
      ACCEPTED,
    );
  });

  it('end a backfill at the limit, and write the skipped runs to the ledger', () => {
    setLimits(100 * KIB);
    driver.command(setSchedule('nightly', withPayload(10 * KIB)));
    const revision = driver.machine.schedule('nightly')?.revision ?? 0;
    const nominalMs = Array.from({ length: 20 }, (_, index) => index + 1);
    const backfill = {
      type: 'backfillSchedule',
      scheduleId: 'nightly',
      revision,
      nominalMs,
      overlap: 'allowAll',
    } as const;
    expect(driver.command(backfill)).toMatchObject({ fired: 5, skipped: 15 });
    const skipped = { outcome: 'skipped', reason: 'tooManyJobs', count: 15 };
    expect(driver.machine.schedule('nightly')?.ledger).toContainEqual(expect.objectContaining(skipped));
  });

  it('refuse to run a finished job again', () => {
    const jobId = driver.submitOne();
    driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed'));
    setLimits(1);
    expect(driver.retry(jobId)).toMatchObject(FULL);
  });

  it('let an array keep only one task ready at the limit', () => {
    const array = aSpec(anArray(100));
    setLimits(specCharge(array));
    driver.submitOne(array);
    expect(driver.machine.readyCount()).toBe(1);
  });

  it('give schedules and bundles half of a limit, and accept an edit that shrinks a schedule', () => {
    const tooLarge = { refusal: { code: 'definitionsFull', memberId: 'small', limitBytes: 100 * KIB } };
    setLimits(200 * KIB);
    expect(driver.command(setSchedule('a', withPayload(20 * KIB)))).toMatchObject({ change: 'created' });
    expect(driver.command(setSchedule('b', withPayload(20 * KIB)))).toMatchObject(tooLarge);
    const upload = { archiveId: 'x', offset: 0, data: 'aGk=', sha256: 'y', sizeBytes: 20 * KIB, budgetBytes: PLENTY };
    expect(driver.command({ type: 'stageBundle', ...upload })).toMatchObject(tooLarge);
    setLimits(1);
    expect(driver.command(setSchedule('a', withPayload(KIB)))).toMatchObject({ change: 'updated' });
  });

  it('leave jobs half of a limit, however large the existing schedules are', () => {
    driver.command(setSchedule('a', withPayload(200 * KIB)));
    setLimits(100 * KIB);
    expect(fill(withPayload(10 * KIB))).toBe(4);
    driver.command({ type: 'deleteSchedule', scheduleId: 'a' });
    expect(fill(withPayload(10 * KIB))).toBe(5);
  });
});

describe('the reserve for reports', () => {
  it('is taken by running and failed attempts, whose reports are kept whole, and is freed when the job ends', () => {
    const jobId = driver.submitOne(aSpec({ retry: RETRY }));
    setLimits(4 * KIB);
    const before = reserve()?.roomBytes ?? 0;
    const attempt = driver.assign(jobId, 'w1');
    expect(reserve()?.roomBytes).toBeLessThanOrEqual(before - REPORT_RESERVE_BYTES);

    const end = { ...anEnd('failed'), stderrTail: 'A'.repeat(20 * KIB) };
    driver.finish('w1', attempt, end);
    expect(driver.machine.job(jobId)?.attempts[0]?.end).toEqual(end);
    expect(reserve()?.roomBytes).toBeLessThan(-15 * KIB);

    driver.command({ type: 'cancelJob', jobId, reason: '' });
    expect(reserve()?.roomBytes).toBe(5 * KIB);
  });

  it('charges the reports of a job twice, and once more while the job runs again', () => {
    const jobId = driver.submitOne(aSpec({ retry: { ...RETRY, initialMs: 0 } }));
    setLimits(1_000 * KIB);
    const before = reserve()?.roomBytes ?? 0;
    const takenKib = () => Math.round((before - (reserve()?.roomBytes ?? 0)) / KIB);
    driver.finish('w1', driver.assign(jobId, 'w1'), { ...anEnd('failed'), stderrTail: 'A'.repeat(20 * KIB) });
    expect(takenKib()).toBe(40);
    driver.assign(jobId, 'w1');
    expect(takenKib()).toBe(60 + REPORT_RESERVE_BYTES / KIB);
  });

  it('stays whole when the backlog is over a limit because the limit has fallen', () => {
    submit(withPayload(100 * KIB));
    setLimits(4 * KIB);
    expect(reserve()).toMatchObject({ sizeBytes: KIB, roomBytes: KIB });
  });
});

describe('the estimate of a command before it is proposed', () => {
  const growthOf = (command: Command) => driver.machine.memory.growthOf(command);

  it('is nothing for a repeated submission or trigger', () => {
    driver.command(setSchedule('a', aSpec()));
    const commands: Command[] = [
      { type: 'submitJobs', specs: [aSpec()], idempotencyKey: 'k' },
      { type: 'triggerSchedule', scheduleId: 'a', idempotencyKey: 'k' },
    ];
    for (const command of commands) {
      expect(growthOf(command)).toBe(specCharge(aSpec()));
      driver.command(command);
      expect(growthOf(command)).toBe(0);
    }
  });
});
