import { AttemptThrottle } from './attempt-throttle.js';

const SIZE_BYTES = 64 * 2 ** 20;

function throttleWith(roomBytes: number) {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const reserve = { kind: 'memory', memberId: 'c1', sizeBytes: SIZE_BYTES, roomBytes } as const;
  const memory = { isCheckpointBehind: false };
  return { clock, memory, throttle: new AttemptThrottle(() => reserve, memory, clock) };
}

describe('the throttle for new attempts', () => {
  it('allows as many as fit into the reserve with the largest payload, including those already proposed', () => {
    const { throttle } = throttleWith(SIZE_BYTES);
    expect(throttle.allowed(0)).toBe(79);
    expect(throttle.allowed(70)).toBe(9);
    expect(throttle.allowed(100)).toBe(0);
  });

  it('starts single attempts while the checkpoint is behind, although the reserve has room', () => {
    const { clock, memory, throttle } = throttleWith(SIZE_BYTES);
    memory.isCheckpointBehind = true;
    throttle.started();
    clock.nowMs = 499;
    expect(throttle.allowed(0)).toBe(0);
    clock.nowMs = 500;
    expect(throttle.allowed(0)).toBe(1);
    memory.isCheckpointBehind = false;
    expect(throttle.allowed(0)).toBe(79);
  });

  it.each([
    [0, 100],
    [1 / 4, 1_600],
    [100, 60_000],
  ])('with an overdraft of %d reserves, still starts one every %d ms', (overdraft, intervalMs) => {
    const { clock, throttle } = throttleWith(-overdraft * SIZE_BYTES);
    throttle.started();
    clock.nowMs = intervalMs - 1;
    expect(throttle.allowed(0)).toBe(0);
    clock.nowMs = intervalMs;
    expect(throttle.allowed(0)).toBe(1);
    expect(throttle.allowed(1)).toBe(0);
  });
});
