import type { AppliedEntry, CommandEnvelope, FiringReason, JobEvent } from '@synod/jobs';
import { ScheduleChecker } from './schedule-checker.js';

const ORIGIN = { nodeId: 'c1', incarnation: 1, sequence: 1, acknowledgedBelow: 1 };
const SPEC = {
  timing: '{"everyMs":1000,"offsetMs":0}',
  overlap: 'bufferAll',
  catchUp: 'all',
  catchUpWindowMs: 0,
  jitterMs: 0,
  job: {},
};
const ENVELOPE = { groupId: 0, version: 1, stampMs: 0, principal: '', traceContext: '', origin: ORIGIN };
const SET = { type: 'setSchedule', scheduleId: 's', spec: SPEC } as never;
const MADE = { type: 'scheduleChanged', change: 'created', scheduleId: 's', revision: 1 } as const;

/** A test fixture: a manually triggered schedule whose jobs must not overlap. */
class Bench {
  readonly checker = new ScheduleChecker(() => undefined);

  constructor() {
    this.apply([MADE], SET, MADE);
  }

  apply(events: readonly JobEvent[], body?: CommandEnvelope['body'], reply?: AppliedEntry['replies'][number]): void {
    const applied = { slot: 1, timeMs: 0, replies: reply === undefined ? [] : [reply], events, retired: [] };
    this.checker.learn(applied, body === undefined ? [] : [{ ...ENVELOPE, body }], [true]);
  }

  fire(jobId: string, reason: FiringReason): void {
    const times = { fromMs: 1, throughMs: 1, count: 1, decidedAtMs: 1 };
    const decision = { ...times, origin: 'trigger', outcome: 'fired', reason, jobId } as const;
    this.apply([
      { type: 'jobSubmitted', jobId },
      { type: 'scheduleDecided', scheduleId: 's', decision },
    ]);
  }
}

describe('the checker of schedules', () => {
  it('counts the times of a schedule from the command that made it, though its entry ends later', () => {
    const checker = new ScheduleChecker(() => undefined);
    const entry = { slot: 1, timeMs: 1_010, replies: [MADE], events: [MADE], retired: [] };
    const later = { ...ENVELOPE, stampMs: 1_010, body: { type: 'advanceTime' } as never };
    checker.learn(entry, [{ ...ENVELOPE, stampMs: 990, body: SET }, later], [true, true]);
    const times = { fromMs: 1_000, throughMs: 1_000, count: 1, decidedAtMs: 1_010 };
    const decision = { ...times, origin: 'timer', outcome: 'fired', reason: 'due', jobId: 'j1' } as const;
    const fire = () =>
      checker.learn({ ...entry, events: [{ type: 'scheduleDecided', scheduleId: 's', decision }] }, [], []);
    expect([...fire().keys()]).toEqual(['j1']);
    expect(fire).toThrow('decided twice');
  });

  it('a firing that waits for others must not begin beside them by itself', () => {
    const bench = new Bench();
    bench.fire('j1', 'due');
    bench.fire('j2', 'waitsForOthers');
    expect(() => bench.apply([{ type: 'jobReady', jobId: 'j2' }])).toThrow('one job is active');
  });

  it('one that somebody starts by hand may, and the next waits for both', () => {
    const bench = new Bench();
    bench.fire('j1', 'due');
    bench.fire('j2', 'waitsForOthers');
    bench.fire('j3', 'waitsForOthers');
    const byHand = { type: 'retryJob', jobId: 'j2', ifRevision: undefined } as const;
    bench.apply([{ type: 'jobReady', jobId: 'j2' }], byHand, { type: 'jobChanged', jobId: 'j2', revision: 2 });
    bench.apply([{ type: 'jobFinished', jobId: 'j1', state: 'succeeded' } as never]);
    expect(() => bench.apply([{ type: 'jobReady', jobId: 'j3' }])).toThrow('one job is active');
  });
});
