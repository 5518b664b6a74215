import { backoffMs } from './backoff.js';

const FAILURES = [1, 2, 5, 6, 5_000];

describe('backoffMs', () => {
  it('the delay doubles with each failure, and stays at its maximum however many follow', () => {
    expect(FAILURES.map((failures) => backoffMs(failures, 50, 1_000))).toEqual([50, 100, 800, 1_000, 1_000]);
  });

  it('jitter shortens the delay by at most half', () => {
    const lowest = { nextUint32: () => 0 };
    expect(FAILURES.map((failures) => backoffMs(failures, 50, 1_000, lowest))).toEqual([25, 50, 400, 500, 500]);
  });
});
