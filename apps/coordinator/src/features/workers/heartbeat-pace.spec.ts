import { HeartbeatPace } from './heartbeat-pace.js';

describe('heartbeat pace', () => {
  it.each([
    [0, 1_000],
    [1_500, 1_000],
    [1_501, 2_000],
    [10_000, 2_000],
  ])('%i workers are asked to send a heartbeat every %i ms', (onlineWorkers, intervalMs) => {
    expect(new HeartbeatPace({ onlineWorkers }).intervalMs).toBe(intervalMs);
  });
});
