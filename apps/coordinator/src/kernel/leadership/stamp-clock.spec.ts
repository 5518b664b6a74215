import type { PeerStatus } from '@synod/consensus';
import { quiet } from '../../testing/basics.spec-support.js';
import { StampClock } from './stamp-clock.js';

const HOUR = 3_600_000;

/**
 * A test fixture for the leader of a three-member group. `receiveOffsets` simulates messages from peers whose clocks
 * differ from the leader's by the given offsets.
 */
class Scene {
  wallMs = 1_000_000_000;
  monotonicMs = 5_000;
  stateTimeMs = 0;
  peers: Partial<PeerStatus>[] = [];
  readonly warnings: string[] = [];
  readonly stamps = new StampClock({
    clock: { wallMs: () => this.wallMs, monotonicMs: () => this.monotonicMs },
    logger: { ...quiet, warn: (_fields: unknown, message = '') => void this.warnings.push(message) },
    stateTimeMs: () => this.stateTimeMs,
    memberCount: () => 3,
    status: () => ({ peers: this.peers as PeerStatus[] }),
    maxSkewMs: 500,
  });

  pass(durationMs: number): void {
    this.wallMs += durationMs;
    this.monotonicMs += durationMs;
  }

  receiveOffsets(...wallOffsetsMs: readonly number[]): void {
    this.peers = wallOffsetsMs.map((wallOffsetMs) => ({ learner: false, heardAtMs: this.monotonicMs, wallOffsetMs }));
  }
}

describe('stamp clock', () => {
  it('is the wall clock, also when that is corrected within the allowed skew', () => {
    const scene = new Scene();
    expect(scene.stamps.wallMs()).toBe(scene.wallMs);
    scene.pass(60_000);
    scene.wallMs += 500;
    expect(scene.stamps.wallMs()).toBe(scene.wallMs);
    scene.wallMs -= 500;
    expect(scene.stamps.wallMs()).toBe(scene.wallMs);
  });

  it.each([HOUR, -HOUR, 501])(
    'does not follow a jump of %d ms that the other clocks did not make, however long it lasts',
    (jumpMs) => {
      const scene = new Scene();
      const before = scene.stamps.wallMs();
      scene.wallMs += jumpMs;
      expect(scene.stamps.wallMs()).toBe(before);
      for (let second = 1; second <= 60; second += 1) {
        scene.pass(1_000);
        scene.receiveOffsets(-jumpMs, -jumpMs);
        expect(scene.stamps.wallMs()).toBe(before + second * 1_000);
      }
      scene.wallMs -= jumpMs;
      expect(scene.stamps.wallMs()).toBe(scene.wallMs);
    },
  );

  it('follows a jump once a majority has reported the new time', () => {
    const scene = new Scene();
    const before = scene.stamps.wallMs();
    scene.wallMs += HOUR;
    expect(scene.stamps.wallMs()).toBe(before);
    scene.pass(1_000);
    scene.receiveOffsets(0, -HOUR);
    expect(scene.stamps.wallMs()).toBe(before + 1_000);
    scene.pass(1_000);
    expect(scene.stamps.wallMs()).toBe(scene.wallMs);
  });

  it('does not count reports from before the jump as agreement', () => {
    const scene = new Scene();
    const before = scene.stamps.wallMs();
    scene.receiveOffsets(0, 0);
    scene.wallMs += HOUR;
    expect(scene.stamps.wallMs()).toBe(before);
    scene.pass(10_000);
    expect(scene.stamps.wallMs()).toBe(before + 10_000);
  });

  it('starts from the wall clock when this node leads and has followed no leader', () => {
    const scene = new Scene();
    scene.stamps.setLeading(true);
    expect(scene.stamps.wallMs()).toBe(scene.wallMs);
  });

  it.each([60_000, -60_000])(
    "continues from the previous leader's stamps when the local clock is %d ms off and no majority decides",
    (offsetMs) => {
      const scene = new Scene();
      const before = scene.wallMs - offsetMs;
      scene.stamps.followed(before);
      // Thirty seconds later, another log entry arrives with the same timestamp, as happens in an idle cluster.
      scene.pass(30_000);
      scene.stamps.followed(before);
      scene.stamps.setLeading(true);
      expect(scene.stamps.wallMs()).toBe(before + 30_000);
      for (let second = 1; second <= 10; second += 1) {
        scene.pass(1_000);
        scene.receiveOffsets(-offsetMs);
        expect(scene.stamps.wallMs()).toBe(before + 30_000 + second * 1_000);
      }
    },
  );

  it("starts from the state's time if that is ahead of its clock, so that time doesn't stand still", () => {
    const scene = new Scene();
    scene.stateTimeMs = scene.wallMs + HOUR;
    scene.stamps.setLeading(true);
    scene.pass(1_000);
    expect(scene.stamps.wallMs()).toBe(scene.stateTimeMs + 1_000);
  });

  it('starts from the earlier clock if the only other member that it has heard is days behind', () => {
    const scene = new Scene();
    scene.receiveOffsets(-48 * HOUR);
    scene.stamps.setLeading(true);
    expect(scene.stamps.wallMs()).toBe(scene.wallMs - 48 * HOUR);
  });

  it('warns of a clock that jumped, but not of entries that came late before this node led', () => {
    const scene = new Scene();
    scene.stamps.followed(scene.wallMs - 3_000);
    scene.stamps.setLeading(true);
    scene.stamps.wallMs();
    scene.pass(2_000);
    scene.receiveOffsets(0, 0);
    expect([scene.stamps.wallMs(), scene.warnings]).toEqual([scene.wallMs, []]);
    scene.wallMs += HOUR;
    scene.stamps.wallMs();
    expect(scene.warnings).toEqual([expect.stringContaining('the wall clock jumped')]);
  });

  it('runs at half speed while it is ahead of the majority, and never stops', () => {
    const scene = new Scene();
    scene.stamps.followed(scene.wallMs + 60_000);
    scene.stamps.setLeading(true);
    let last = scene.stamps.wallMs();
    for (let second = 1; second <= 130; second += 1) {
      scene.pass(1_000);
      scene.receiveOffsets(0, 60_000);
      const next = scene.stamps.wallMs();
      expect(next - last).toBeGreaterThanOrEqual(500);
      last = next;
    }
    expect(last).toBe(scene.wallMs);
  });
});
