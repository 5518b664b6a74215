import { VirtualClock } from '@synod/testkit';
import { deferStarts, EXPECT_SHORT_MS, SHORT_ATTEMPT_MS } from './deferred-starts.js';

function setUp() {
  const clock = new VirtualClock();
  const passed: string[] = [];
  const listener = deferStarts(
    {
      welcomed: () => undefined,
      started: ({ key }) => void passed.push(`${key} started`),
      ended: (key) => void passed.push(`${key} ended`),
    },
    { clock, timers: clock },
  );
  const start = (key: string): void => {
    const attempt = { key, jobId: key, attempt: 1, fencingToken: '1', leaseMs: 0 };
    listener.started({ ...attempt, pid: 1, identity: '', startedAtMs: clock.wallMs() });
  };
  const run = (key: string, durationMs: number): void => {
    const startedAtMs = clock.wallMs();
    start(key);
    clock.advance(durationMs);
    const exit = { outcome: 'succeeded', exitCode: 0, signal: '', message: '' } as const;
    listener.ended(key, { ...exit, startedAtMs, finishedAtMs: clock.wallMs() });
  };
  return { clock, listener, passed, start, run };
}

describe('the start of an attempt', () => {
  test('is left out in a series of short attempts', () => {
    const { clock, passed, run } = setUp();
    for (const key of ['a', 'b', 'c']) run(key, 1);
    clock.advance(SHORT_ATTEMPT_MS);
    expect(passed).toEqual(['a started', 'a ended', 'b ended', 'c ended']);
  });

  test('is passed on late if a long attempt follows a short one', () => {
    const { clock, passed, start, run } = setUp();
    run('short', 1);
    start('long');
    expect(passed).not.toContain('long started');
    clock.advance(SHORT_ATTEMPT_MS);
    expect(passed).toContain('long started');
  });

  test('is passed on at once when it is hurried, before or after the guard has reported it', () => {
    const { clock, listener, passed, start, run } = setUp();
    run('short', 1);
    start('earlier');
    listener.hurry(['earlier', 'later']);
    start('later');
    start('other');
    expect(passed.slice(2)).toEqual(['earlier started', 'later started']);
    clock.advance(SHORT_ATTEMPT_MS);
    expect(passed.slice(4)).toEqual(['other started']);
  });

  test.each([
    ['a long attempt', SHORT_ATTEMPT_MS, 0],
    ['a pause', 1, EXPECT_SHORT_MS],
  ])('is passed on at once after %s', (_, durationMs, pauseMs) => {
    const { clock, passed, start, run } = setUp();
    run('earlier', durationMs);
    clock.advance(pauseMs);
    start('next');
    expect(passed).toContain('next started');
  });
});
