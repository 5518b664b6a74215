import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { VirtualClock } from '@synod/testkit';
import type { GuardedAttempt } from '../../core/safeguard.js';
import { Interruptions } from './interruptions.js';

const FAILURE = { outcome: 'ATTEMPT_STATE_FAILED' } as const;
const LOSS = { outcome: 'ATTEMPT_STATE_LOST' } as const;
const KILLED = Object.assign(new Error('Command failed'), { signal: 'SIGTERM', code: null });
const FAILED = Object.assign(new Error('Command failed'), { signal: null, code: 1 });

describe('a failure of a handler', () => {
  let clock: VirtualClock;
  let interruptions: Interruptions;

  beforeEach(() => {
    clock = new VirtualClock();
    interruptions = new Interruptions(clock);
    interruptions.workerStarted();
  });

  afterEach(() => interruptions.workerStopped());

  /** Returns the outcome to report: at once, or as a promise if the safeguard has something to decide. */
  function review(error: unknown) {
    const attempt = { error, isAtMostOnce: false } as GuardedAttempt;
    const start = { wallMs: 0, monotonicMs: 0, wasInContact: true };
    return interruptions.attemptEnded(attempt, FAILURE, start) ?? FAILURE;
  }

  it.each<[string, unknown, number, boolean]>([
    ['a killed subprocess', KILLED, 60_000, true],
    ['a killed subprocess as its cause', new Error('no thumbnail', { cause: KILLED }), 0, true],
    ['the exit code of a shell whose command was killed', { status: 143 }, 60_000, true],
    ['a subprocess that failed at the stop', FAILED, 100, true],
    ['a subprocess that failed long after the stop', FAILED, 60_000, false],
    ['a subprocess that the handler killed', { signal: 'SIGTERM', killed: true }, 0, false],
    ['an ordinary error', new Error('out of paper'), 0, false],
    ['a message that only mentions a signal', new Error('got SIGTERM'), 0, false],
    ['the signal of an aborted request', { signal: new AbortController().signal }, 0, false],
  ])('with %s is judged during a stop', async (_, error, afterMs, isInterrupted) => {
    interruptions.workerStopping();
    clock.advance(afterMs);
    expect(await review(error)).toMatchObject(isInterrupted ? LOSS : FAILURE);
  });

  it('counts as interrupted if the request to stop arrives just after it', async () => {
    const reviewed = review(KILLED);
    clock.advance(500);
    interruptions.workerStopping();
    clock.advance(500);
    expect(await reviewed).toMatchObject(LOSS);
  });

  it('stays a failure if the worker is not stopped, and waits for that only after a subprocess has ended', async () => {
    expect(review(new Error('out of paper'))).toBe(FAILURE);
    const reviewed = review(KILLED);
    expect(reviewed).not.toBe(FAILURE);
    clock.advance(1_000);
    expect(await reviewed).toBe(FAILURE);
  });

  it('counts as interrupted after a subprocess was killed, even if the error does not say so', async () => {
    const child = spawn('sh', ['-c', 'kill -TERM $$']);
    await once(child, 'exit');
    interruptions.workerStopping();
    expect(await review(new Error('the encoder has ended'))).toMatchObject(LOSS);
  });
});
