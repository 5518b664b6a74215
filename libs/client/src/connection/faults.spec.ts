import { apiError, rpcError } from '@synod/rpc';
import { ERRORS } from '@synod/wire';
import type { GrpcErrorCode } from '@synod/wire';
import { isRetryable, toClientError } from './faults.js';

describe('faults of calls', () => {
  it.each(['REVISION_MISMATCH', 'TRANSFER_TIMED_OUT', 'TRANSFER_BUSY'] as const)(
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
] as const)('whether the library itself waits and retries after %s: %s', (reason, isRetried) => {
  const fault = toClientError(rpcError('RESOURCE_EXHAUSTED', reason, 'no room', { retryAfterMs: 1_000 }));
  expect(isRetryable(fault)).toBe(isRetried);
});

it('the library retries the codes for which the manual says that a retry helps, and no others', () => {
  const codes = Object.keys(ERRORS) as GrpcErrorCode[];
  const differing = codes.filter((code) => {
    const { status, retry } = ERRORS[code];
    if (status === undefined) return false;
    // A coordinator names a delay where waiting helps.
    const error = apiError(code, 'refused', retry === 'yes' ? { retryAfterMs: 1_000 } : {});
    return isRetryable(toClientError(error)) !== (retry === 'yes');
  });
  // `Write.tryFailed` decides about the first two. Only a worker's stream of output gets TAIL_UNKNOWN.
  expect(differing).toEqual(['WRITE_EXPIRED', 'WRITE_ANSWER_UNKNOWN', 'TAIL_UNKNOWN']);
});

it("a call that a supported coordinator doesn't have yet asks for the library's version", () => {
  const fault = toClientError(rpcError('UNIMPLEMENTED', '', 'The server does not implement the method'));
  expect(fault.code).toBe('unimplemented');
  expect(fault.message).toContain("upgrade its coordinators to this library's version");
});
