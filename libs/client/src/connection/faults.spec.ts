import { rpcError } from '@synod/rpc';
import { isRetryable, toClientError } from './faults.js';

describe('faults of calls', () => {
  it.each(['REVISION_MISMATCH', 'TRANSFER_TIMED_OUT', 'TRANSFER_BUSY'])(
    '%s is final: it is reported as aborted, and not retried',
    (reason) => {
      const fault = toClientError(rpcError('ABORTED', reason, 'look at it again'));
      expect([fault.code, fault.facts.reason, isRetryable(fault)]).toEqual(['aborted', reason, false]);
    },
  );

  it('a call is retried if the coordinator lost its place in the log', () => {
    const fault = toClientError(rpcError('ABORTED', 'SESSION_EVICTED', 'the outcome is unknown'));
    expect([fault.code, isRetryable(fault)]).toEqual(['unavailable', true]);
  });
});

it.each([
  ['OVERLOADED', true],
  ['QUEUE_CAP_REACHED', false],
])('whether the library itself waits and retries after %s: %s', (reason, isRetried) => {
  const fault = toClientError(rpcError('RESOURCE_EXHAUSTED', reason, 'no room', { retryAfterMs: 1_000 }));
  expect(isRetryable(fault)).toBe(isRetried);
});
