import type { AttemptRef } from '../../../model/commands/commands.js';
import { MAX_HANDLER_SIGNAL_KEYS } from '../../../model/records/journals/journal-signals.js';
import type { SignalHandler } from '../../../model/records/workflows/signal.js';
import { anEnd } from '../../../testing/machine.spec-support.js';
import { featureLabels } from '../../../services/placement/worker-features.js';
import { HandlerSignalDriver } from './handler-signals.spec-support.js';

let driver: HandlerSignalDriver;
let attempt: AttemptRef;

const signal = (more: Partial<SignalHandler> = {}) => driver.signal(attempt.jobId, more);
const userKey = (key: string) => ({ key, hasUserKey: true }) as const;

function restart(): void {
  driver.finish('w', attempt, anEnd('failed', { restarted: true }));
  attempt = driver.assign(attempt.jobId, 'w');
}

beforeEach(() => {
  driver = new HandlerSignalDriver({}, { labels: featureLabels(['journals', 'journalsV2']) });
  attempt = driver.startCaller();
  driver.beginWait(attempt);
  signal(userKey('first'));
});

it.each<[Partial<SignalHandler>, string]>([
  [{}, 'usedBefore'],
  [{ key: 'generated' }, 'usedBefore'],
  [{ sender: 'another', reason: 'fine too' }, 'usedBefore'],
  [userKey('first'), 'repeated'],
  [userKey('second'), 'kept'],
  [{ data: '2' }, 'kept'],
  [{ rejected: true }, 'kept'],
])('after an approval and a restart, the signal %j has the outcome %s', (more, outcome) => {
  restart();
  expect(signal(more)).toBe(outcome);
});

it('a used signal is refused through further restarts, until the handler waits for it again', () => {
  restart();
  restart();
  expect(signal()).toBe('usedBefore');
  expect(driver.restarted().job(attempt.jobId)).toEqual(driver.job(attempt.jobId));
  driver.beginWait(attempt);
  expect(signal()).toBe('delivered');
});

it('the key of a repetition does not pass for a new key after the restart', () => {
  signal(userKey('second'));
  restart();
  expect(signal(userKey('second'))).toBe('repeated');
});

it('the key of a used signal is recognized however many other signals have come', () => {
  for (let count = 0; count < MAX_HANDLER_SIGNAL_KEYS; count += 1) signal({ name: `other-${count}`, key: `${count}` });
  restart();
  expect(signal(userKey('first'))).toBe('repeated');
});

it("a user's key of a signal is recognized however many rounds have followed", () => {
  for (let round = 0; round <= MAX_HANDLER_SIGNAL_KEYS + 1; round += 1) {
    restart();
    driver.beginWait(attempt);
    expect(signal(userKey(`round ${round}`))).toBe('delivered');
  }
  restart();
  driver.beginWait(attempt);
  expect(signal(userKey('round 0'))).toBe('repeated');
});
