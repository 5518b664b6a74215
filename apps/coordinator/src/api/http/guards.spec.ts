import { checkOrigin } from './guards.js';
import { timeoutMsOf } from './http-call.js';

const codeOf = (host: string | undefined, origin?: string, method = 'POST', loopbackOnly = true): string => {
  try {
    checkOrigin({ method, host, origin }, loopbackOnly);
    return 'answered';
  } catch (error) {
    return (error as { problem: { code: string } }).problem.code;
  }
};

describe('the check of the Host and Origin headers', () => {
  it.each(['127.0.0.1:7501', 'localhost:7501', 'LOCALHOST', '[::1]:7501', 'c1.localhost:7501', '127.1.2.3'])(
    'a loopback server accepts the host %s',
    (host) => {
      expect(codeOf(host)).toBe('answered');
    },
  );

  it.each([
    undefined,
    '',
    'evil.example',
    '127.0.0.1.evil.example:7501',
    '10.0.0.1:7501',
    'a b',
    'localhost.evil.example',
  ])('a loopback server refuses the host %s, because a name may resolve to any address', (host) => {
    expect(codeOf(host, undefined, 'GET')).toBe('HOST_REFUSED');
    expect(codeOf(host, undefined, 'GET', false)).toBe('answered');
  });

  it('a page of the same origin may do anything; a page of another or a null origin may change nothing', () => {
    expect(codeOf('127.0.0.1:7501', 'http://127.0.0.1:7501')).toBe('answered');
    for (const origin of ['https://evil.example', 'http://127.0.0.1:80', 'http://localhost:7501', 'null']) {
      expect(codeOf('127.0.0.1:7501', origin)).toBe('ORIGIN_REFUSED');
      expect(codeOf('127.0.0.1:7501', origin, 'GET')).toBe('answered');
    }
    expect(codeOf('synod.example', 'https://evil.example', 'DELETE', false)).toBe('ORIGIN_REFUSED');
    expect(codeOf('synod.example', 'https://synod.example', 'DELETE', false)).toBe('answered');
  });
});

describe('how long a request waits for a leader', () => {
  it.each([
    [undefined, 30_000],
    ['wait=5', 5_000],
    ['respond-async, wait=10', 10_000],
    ['wait="2"; x', 2_000],
    [['return=minimal', 'wait=3'], 3_000],
    ['wait=0', 1_000],
    ['wait=86400', 30_000],
    ['await=5', 30_000],
    ['wait=soon', 30_000],
  ])('%j: %i ms', (prefer, timeoutMs) => {
    expect(timeoutMsOf(prefer)).toBe(timeoutMs);
  });
});
