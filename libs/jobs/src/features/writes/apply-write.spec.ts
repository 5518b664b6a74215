import type { Command } from '../../model/commands/commands.js';
import type { WriteTry } from '../../model/records/cluster/write-try.js';
import { RESUMED_BULK_LEVEL, WRITE_IDENTITIES_LEVEL } from '../../model/records/feature-levels.js';
import { GENERATED_KEY_LIFETIME_MS } from '../../model/records/jobs/idempotency-key.js';
import type { JobsOptions } from '../../model/records/options.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { aSpec, Driver, refused } from '../../testing/machine.spec-support.js';
import { submissionKeyOf } from './apply-write.js';

const SUPERSEDED = refused({ code: 'writeSuperseded' });
const EXPIRED = refused({ code: 'writeExpired' });
const CHANGED = { type: 'queueChanged' };
const PAUSE: Command = { type: 'pauseQueue', queue: 'mail', paused: true, reason: '' };
const RESUME: Command = { ...PAUSE, paused: false };
const FENCE: Command = { type: 'fenceWrite' };

class WriteDriver extends Driver {
  constructor(options: Partial<JobsOptions> = {}, level = WRITE_IDENTITIES_LEVEL) {
    super(options);
    this.command({ type: 'setFeatureLevel', level });
  }

  /** Starts a write with the present stamp. Returns the identity of each of its tries. */
  begin(idHash: string, answer?: string): (tryNumber: number | undefined) => WriteTry {
    const stamp = this.machine.appliedSlot;
    return (tryNumber) => {
      const execution = { executionId: `${idHash} ${tryNumber}`, requestHash: '', ...(answer && { answer }) };
      return { stamp, tryNumber, idHash, execution };
    };
  }

  beginSubmission(): (tryNumber: number) => WriteTry {
    const stamp = this.machine.appliedSlot;
    return (tryNumber) => ({ stamp, tryNumber });
  }

  send(body: Command, write: WriteTry, principal = 'alice') {
    return this.apply(this.envelope(body, { write, principal })).replies[0];
  }

  get isPaused(): boolean {
    return this.machine.queue('mail')?.paused === true;
  }
}

function submission(idempotencyKey: string, queue = 'mail', idempotencyKeyLifetimeMs = GENERATED_KEY_LIFETIME_MS) {
  return { type: 'submitJobs', specs: [aSpec({ queue })], idempotencyKey, idempotencyKeyLifetimeMs } as const;
}

describe('a write with an identity', () => {
  it.each([
    [2, 1],
    [1, 2],
    [undefined, 1],
  ])('takes effect in the try %s, and not again in the try %s', (firstApplied, late) => {
    const driver = new WriteDriver();
    const pause = driver.begin('pause');
    const reply = driver.send(PAUSE, pause(firstApplied));
    driver.command(RESUME);
    expect(driver.send(PAUSE, pause(late))).toEqual(SUPERSEDED);
    expect(driver.isPaused).toBe(false);
    expect(driver.send(FENCE, pause(late))).toEqual({ type: 'writeFenced', tookEffect: true });
    expect(driver.machine.writeEffect('alice', 'pause')?.reply).toEqual(reply);
  });

  it('lets the try that has had an effect go on, even after a later try has asked for its answer', () => {
    const driver = new WriteDriver();
    const write = driver.begin('several');
    driver.send(PAUSE, write(1));
    driver.send(FENCE, write(2));
    expect(driver.send(RESUME, write(1))).toMatchObject(CHANGED);
  });

  it('is not remembered for a refusal, so that its handler can propose again', () => {
    const driver = new WriteDriver();
    const write = driver.begin('cancel');
    expect(driver.send({ type: 'cancelJob', jobId: 'none', reason: '' }, write(1))).toMatchObject({ type: 'refused' });
    expect(driver.send(PAUSE, write(2))).toMatchObject(CHANGED);
  });

  it('has no effect in an earlier try after a fence, but still in a later one', () => {
    const driver = new WriteDriver();
    const pause = driver.begin('pause');
    expect(driver.send(FENCE, pause(2))).toEqual({ type: 'writeFenced', tookEffect: false });
    expect(driver.send(PAUSE, pause(1))).toEqual(SUPERSEDED);
    expect(driver.send(PAUSE, pause(3))).toMatchObject(CHANGED);
  });

  it('is taken over by a later try if it is resumable', () => {
    const driver = new WriteDriver();
    const write = { stamp: driver.machine.appliedSlot, idHash: 'resumable' };
    expect(driver.send(PAUSE, { ...write, tryNumber: 1 })).toMatchObject(CHANGED);
    expect(driver.send(RESUME, { ...write, tryNumber: 2 })).toMatchObject(CHANGED);
    expect(driver.send(PAUSE, { ...write, tryNumber: 1 })).toEqual(SUPERSEDED);
    expect(driver.send(FENCE, { ...write, tryNumber: 3 })).toEqual({ type: 'writeFenced', tookEffect: true });
  });

  it("is neither answered nor fenced by another principal's write with the same id", () => {
    const driver = new WriteDriver();
    const write = driver.begin('same');
    driver.send(PAUSE, write(5), 'bob');
    expect(driver.machine.writeEffect('alice', 'same')).toBeUndefined();
    expect(driver.send(RESUME, write(1))).toMatchObject(CHANGED);
  });

  it.each<[string, Partial<JobsOptions>]>([
    ['number of writes', { maxWrites: 2 }],
    ['size of answers', { maxWriteAnswerUnits: 10 }],
  ])('is refused once the limit on the %s has pushed it out, also after a restore', (_, options) => {
    const driver = new WriteDriver(options);
    const pause = driver.begin('pause', 'first');
    driver.send(PAUSE, pause(2));
    for (const id of ['a', 'b']) driver.send(RESUME, driver.begin(id, 'later')(1));
    const { machine } = driver;
    const restored = restoreJobsStateMachine(options, machine.appliedSlot, machine.records(), machine.stateHash());

    const commands = [
      driver.envelope(PAUSE, { write: pause(1) }),
      driver.envelope(RESUME, { write: driver.begin('new', 'fresh')(1) }),
    ];
    expect(driver.apply(...commands).replies).toMatchObject([EXPIRED, CHANGED]);
    restored.apply(machine.appliedSlot, commands);
    expect(restored.stateHash()).toBe(machine.stateHash());
  });

  it('is refused with a stamp that this log has not reached', () => {
    const driver = new WriteDriver();
    const write = { ...driver.begin('pause')(1), stamp: driver.machine.appliedSlot + 1 };
    expect(driver.send(PAUSE, write)).toEqual(EXPIRED);
  });

  it('is refused below feature level 18', () => {
    const driver = new WriteDriver({}, WRITE_IDENTITIES_LEVEL - 1);
    expect(driver.send(PAUSE, driver.begin('pause')(1))).toMatchObject({ refusal: { code: 'featureLevelTooLow' } });
  });
});

describe('a submission with a stamp', () => {
  const ACCEPTED = { type: 'jobsSubmitted', replayed: false };

  it('takes no place among the remembered writes in its first try', () => {
    const driver = new WriteDriver({ maxWrites: 1 });
    const pause = driver.begin('pause');
    driver.send(PAUSE, pause(1));
    driver.send(submission('a'), driver.beginSubmission()(1));
    expect(driver.machine.writeEffect('alice', 'pause')).toBeDefined();
  });

  it('creates no second job when its first try arrives after the key of its retry was dropped', () => {
    const driver = new WriteDriver({ maxIdempotencyKeys: 1 });
    const write = driver.beginSubmission();
    expect(driver.send(submission('a'), write(2))).toMatchObject(ACCEPTED);
    driver.command(submission('b'));
    expect(driver.send(submission('a'), write(1))).toEqual(SUPERSEDED);
  });

  it('is refused in a retry after its queue has dropped keys, while other queues and first tries are not', () => {
    const driver = new WriteDriver({ maxIdempotencyKeys: 2 });
    const write = driver.beginSubmission();
    for (const key of ['a', 'b', 'c']) expect(driver.send(submission(key), write(1))).toMatchObject(ACCEPTED);
    expect(driver.send(submission('a'), write(2))).toEqual(EXPIRED);
    expect(driver.send(submission('c'), write(2))).toMatchObject({ replayed: true });
    expect(driver.send(submission('d', 'quiet'), write(2))).toMatchObject(ACCEPTED);
    expect(driver.send(submission('e'), write(1))).toMatchObject(ACCEPTED);
  });

  it('is refused in a retry after its key has expired, whether or not the key was removed', () => {
    const driver = new WriteDriver();
    const write = driver.beginSubmission();
    const shortLived = submission('a', 'mail', 1_000);
    driver.send(shortLived, write(1));
    driver.nowMs += 1_000;
    expect(driver.send(shortLived, write(2))).toEqual(EXPIRED);
    expect(driver.send(submission('longer-lived', 'mail', 60_000), write(2))).toMatchObject(ACCEPTED);
    expect(driver.send(shortLived, write(3))).toEqual(EXPIRED);
  });

  it('gets its first answer while its key is stored, however many other writes came in between', () => {
    const driver = new WriteDriver({ maxWrites: 1 });
    const write = driver.beginSubmission();
    driver.send(submission('a'), write(1));
    for (const id of ['first', 'second']) driver.send(PAUSE, driver.begin(id)(1));
    expect(driver.send(submission('a'), write(2))).toMatchObject({ replayed: true });
    expect(driver.send(submission('b'), write(2))).toEqual(EXPIRED);
  });

  it('does not take the effect of an earlier call with the same key for its own', () => {
    const driver = new WriteDriver();
    driver.command(submission('a'));
    const fence = { ...FENCE, key: submissionKeyOf(submission('a')) };
    expect(driver.send(fence, driver.beginSubmission()(2))).toEqual({ type: 'writeFenced', tookEffect: false });
  });

  it('is fenced for one call only, so that a later call can use the same key', () => {
    const driver = new WriteDriver();
    const write = driver.beginSubmission();
    const fence = { ...FENCE, key: submissionKeyOf(submission('a')) };
    expect(driver.send(fence, write(2))).toEqual({ type: 'writeFenced', tookEffect: false });
    expect(driver.send(submission('a'), write(1))).toEqual(SUPERSEDED);
    expect(driver.send(submission('a'), driver.beginSubmission()(1))).toMatchObject(ACCEPTED);
    expect(driver.send(fence, write(3))).toEqual({ type: 'writeFenced', tookEffect: true });
  });
});

describe('a resumable write', () => {
  function beginBulk(driver: WriteDriver) {
    const stamp = driver.machine.appliedSlot;
    return (tryNumber: number, selectedJobId: string, executionId = `try ${tryNumber}`): WriteTry => {
      const execution = { executionId, requestHash: '', isResumable: true } as const;
      return { stamp, tryNumber, idHash: 'bulk', execution, selectedJobId };
    };
  }

  it('is taken over by a later try, which fences the earlier one', () => {
    const driver = new WriteDriver({}, RESUMED_BULK_LEVEL);
    const bulk = beginBulk(driver);
    driver.send(PAUSE, bulk(1, 'a'));
    expect(driver.send(PAUSE, bulk(1, 'b', 'a copy of the first try'))).toEqual(SUPERSEDED);
    driver.send(FENCE, bulk(2, 'b'));
    expect(driver.send(PAUSE, bulk(1, 'b'))).toEqual(SUPERSEDED);
    expect(driver.send(PAUSE, bulk(2, 'c'))).toMatchObject(CHANGED);
    expect(driver.machine.writeEffect('alice', 'bulk')?.changedJobIds).toEqual(['a', 'c']);
  });

  it('remembers the changed jobs of several pages in order', () => {
    const driver = new WriteDriver({}, RESUMED_BULK_LEVEL);
    const bulk = beginBulk(driver);
    const jobIds = Array.from({ length: 201 }, (_, index) => `job ${index}`);
    for (const jobId of jobIds) driver.send(PAUSE, bulk(1, jobId));
    expect(driver.machine.writeEffect('alice', 'bulk')?.changedJobIds).toEqual(jobIds);
  });

  it('has expired once the cluster has no room for its jobs', () => {
    const driver = new WriteDriver({ maxWriteAnswerUnits: 3 }, RESUMED_BULK_LEVEL);
    const bulk = beginBulk(driver);
    driver.send(PAUSE, bulk(1, 'a long id'));
    expect(driver.send(FENCE, bulk(2, 'b'))).toEqual(EXPIRED);
  });

  it('is refused below its feature level', () => {
    const driver = new WriteDriver();
    expect(driver.send(PAUSE, beginBulk(driver)(1, 'a'))).toMatchObject({ refusal: { code: 'featureLevelTooLow' } });
  });
});
