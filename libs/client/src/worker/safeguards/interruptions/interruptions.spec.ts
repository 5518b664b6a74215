import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { VirtualClock } from '@synod/testkit';
import { Interruptions } from './interruptions.js';

const KILLED = Object.assign(new Error('Command failed'), { signal: 'SIGTERM', code: null });
const FAILED = Object.assign(new Error('Command failed'), { signal: null, code: 1 });

describe('a failure of a handler', () => {
  let clock: VirtualClock;
  let interruptions: Interruptions;
  let decisions: boolean[];

  beforeEach(() => {
    clock = new VirtualClock();
    interruptions = new Interruptions(clock);
    interruptions.startObserving();
    decisions = [];
  });

  afterEach(() => interruptions.stopObserving());

  const review = (error: unknown) => interruptions.review(error, 0, (isInterrupted) => decisions.push(isInterrupted));

  it.each<[string, unknown, number, boolean]>([
    ['a killed subprocess', KILLED, 60_000, true],
    ['a killed subprocess as its cause', new Error('no thumbnail', { cause: KILLED }), 0, true],
    ['the exit code of a shell whose command was killed', { status: 143 }, 60_000, true],
    ['a subprocess that failed at the stop', FAILED, 100, true],
    ['a subprocess that failed long after the stop', FAILED, 60_000, false],
    ['a subprocess that the handler killed', { signal: 'SIGTERM', killed: true }, 0, false],
    ['an ordinary error', new Error('out of paper'), 0, false],
  ])('with %s is judged during a stop', (_, error, afterMs, isInterrupted) => {
    interruptions.workerStopping();
    clock.advance(afterMs);
    review(error);
    expect(decisions).toEqual([isInterrupted]);
  });

  it('counts as interrupted if the request to stop arrives just after it', () => {
    review(KILLED);
    clock.advance(500);
    interruptions.workerStopping();
    clock.advance(500);
    expect(decisions).toEqual([true]);
  });

  it('stays a failure if the worker is not stopped, and waits for that only after a subprocess has ended', () => {
    review(new Error('out of paper'));
    review(KILLED);
    expect(decisions).toEqual([false]);
    clock.advance(1_000);
    expect(decisions).toEqual([false, false]);
  });

  it('counts as interrupted after a subprocess was killed, even if the error does not say so', async () => {
    const child = spawn('sh', ['-c', 'kill -TERM $$']);
    await once(child, 'exit');
    interruptions.workerStopping();
    review(new Error('the encoder has ended'));
    expect(decisions).toEqual([true]);
  });
});
