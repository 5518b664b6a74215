import { VirtualClock } from '@synod/testkit';
import type { WireAssignment } from '@synod/wire';
import { createAttempt, type HeldAttempt } from './attempt.js';
import { isOverdue, occupiesSlot, type AttemptState, type StopRequest } from './attempt-state.js';

const START = { wallMs: 5_000, monotonicMs: 10, wasInContact: true };
const TIMEOUT: StopRequest = { cause: 'timedOut', askedAtMs: 20, isForced: false };

const TRANSITIONS = {
  run: (attempt: HeldAttempt) => attempt.markRunning(START),
  stop: (attempt: HeldAttempt) => attempt.askToStop(TIMEOUT),
  overrun: (attempt: HeldAttempt) => attempt.markOverdue(),
  return: (attempt: HeldAttempt) => attempt.markReturned(),
  end: (attempt: HeldAttempt) => attempt.markEnded(),
};

type Transition = keyof typeof TRANSITIONS;

function attemptAfter(transitions: readonly Transition[]): HeldAttempt {
  const journal: WireAssignment['journal'] = [];
  const attempt = createAttempt({ jobId: 'j1', attempt: 1, fencingToken: '1', journal } as WireAssignment, {
    clock: new VirtualClock(),
    safeguards: [],
    logOutput: undefined,
    createDurableRun: jest.fn(),
    createStore: jest.fn(),
    failWithUncaught: jest.fn(),
  });
  for (const transition of transitions) TRANSITIONS[transition](attempt);
  return attempt;
}

describe("an attempt's state", () => {
  it.each<[Transition[], AttemptState['kind'], { occupiesSlot: boolean; isOverdue: boolean }]>([
    [[], 'waiting', { occupiesSlot: false, isOverdue: false }],
    [['end'], 'ended', { occupiesSlot: false, isOverdue: false }],
    [['run'], 'running', { occupiesSlot: true, isOverdue: false }],
    [['run', 'return'], 'returned', { occupiesSlot: false, isOverdue: false }],
    [['run', 'return', 'stop'], 'returned', { occupiesSlot: false, isOverdue: false }],
    [['run', 'return', 'end'], 'ended', { occupiesSlot: false, isOverdue: false }],
    [['run', 'stop'], 'stopping', { occupiesSlot: true, isOverdue: false }],
    [['run', 'stop', 'overrun'], 'overdue', { occupiesSlot: true, isOverdue: true }],
    [['run', 'stop', 'overrun', 'return'], 'returned', { occupiesSlot: false, isOverdue: false }],
    [['run', 'stop', 'overrun', 'end'], 'ended', { occupiesSlot: true, isOverdue: true }],
    [['run', 'stop', 'overrun', 'end', 'return'], 'ended', { occupiesSlot: false, isOverdue: false }],
  ])('after the transitions %j, an attempt is %s with %j', (transitions, kind, expected) => {
    const { state } = attemptAfter(transitions);
    expect(state.kind).toBe(kind);
    expect({ occupiesSlot: occupiesSlot(state), isOverdue: isOverdue(state) }).toEqual(expected);
  });

  it('an attempt that was given back never starts, and shows that it never did', () => {
    const { state } = attemptAfter(['end', 'run', 'stop', 'overrun', 'return']);
    expect(state).toMatchObject({ kind: 'ended', start: undefined, stop: undefined });
  });

  it('an ended attempt still knows when it started and why it was stopped', () => {
    expect(attemptAfter(['run', 'stop', 'return', 'end']).state).toMatchObject({ start: START, stop: TIMEOUT });
  });

  it('a later request to stop keeps the first cause, and can only take the grace period away', () => {
    const attempt = attemptAfter(['run', 'stop']);
    expect(attempt.askToStop({ cause: 'cancelled', askedAtMs: 30, isForced: false })).toBe(false);
    attempt.forceStop();
    expect(attempt.state.stop).toEqual({ ...TIMEOUT, isForced: true });
    expect(attempt.signal.reason).toMatchObject({ code: 'timedOut' });
  });
});
