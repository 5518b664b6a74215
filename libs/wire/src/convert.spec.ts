import { loadWire, readAttempt, readEvent, readJobSpec, writeAttempt, writeJobSpec } from './index.js';

const { messages } = loadWire();

describe('generated converters', () => {
  it('read what they wrote: words, numbers of 64 bits, bytes, maps and messages inside', () => {
    const spec = {
      exec: { command: 'ls', args: ['-l'], stdin: Buffer.from('in') },
      queue: 'q',
      labels: { a: 'b' },
      ...({ mode: 'atMostOnce', killGraceMs: 0, priority: -5, delayMs: 2 ** 40 } as const),
      retry: { maxAttempts: 3, backoff: 'fixed', maxMs: 9, notRetriedExitCodes: [2], notRetriedErrors: [] } as const,
      onFailure: { queue: 'q', handler: { handler: 'h', payload: Buffer.from('x') } },
    };
    const bytes = messages.JobSpec.serialize(writeJobSpec(spec));
    expect(readJobSpec(messages.JobSpec.deserialize(bytes))).toEqual(spec);
  });

  it('take bytes as base64, too, and keep all 64 bits of a fencing token', () => {
    const given = {
      state: 'timedOut',
      fencingToken: '18446744073709551615',
      result: 'aGk=',
      errorType: 'Late',
    } as const;
    const wire = messages.Attempt.deserialize(messages.Attempt.serialize(writeAttempt(given)));
    expect(readAttempt(wire)).toMatchObject({ ...given, result: Buffer.from('hi'), exitCode: undefined });
  });

  it('distinguish a value from a newer version from an unset value', () => {
    const event = messages.Event.deserialize(messages.Event.serialize({ jobState: 77 as never }));
    expect(readEvent(event)).toMatchObject({ jobState: 'unknown', attemptState: undefined });
  });
});
