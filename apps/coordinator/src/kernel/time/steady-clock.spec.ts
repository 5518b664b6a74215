import type { PeerStatus } from '@synod/consensus';
import { quiet } from '../../testing/basics.spec-support.js';
import { AGING_PAUSE_MS, JUMP_HOLD_MS, LARGE_JUMP_MS, SETTLING_MS, SteadyClock } from './steady-clock.js';

const YEAR_MS = 365 * 86_400_000;
const START_MS = 1_700_000_000_000;

/** One member, whose host's clock is `errorMs` ahead of the true time. It has no peers until it hears some. */
class Member {
  trueMs = START_MS;
  clusterTimeMs = START_MS;
  peers: Partial<PeerStatus>[] = [];
  readonly clock: SteadyClock;

  constructor(public errorMs = 0) {
    this.clock = new SteadyClock({
      clock: { wallMs: () => this.trueMs + this.errorMs, monotonicMs: () => this.trueMs - START_MS },
      logger: quiet,
      clusterTimeMs: () => this.clusterTimeMs,
      isVoter: () => true,
      peers: () => this.peers as PeerStatus[],
    });
  }

  /** How far the steady clock is ahead of the true time. */
  get aheadMs(): number {
    return this.clock.wallMs() - this.trueMs;
  }

  jumpTo(errorMs: number): void {
    this.errorMs = errorMs;
    this.clock.review();
  }

  /** Hears two peers whose clocks are so far ahead of the true time. Undefined stands for a peer that is down. */
  hear(...errorsMs: readonly (number | undefined)[]): void {
    this.trueMs += 1;
    const { aheadMs } = this;
    const heardAtMs = this.clock.monotonicMs();
    this.peers = errorsMs.map((errorMs) =>
      errorMs === undefined ? {} : { heardAtMs, wallOffsetMs: errorMs - aheadMs },
    );
    this.clock.review();
  }
}

describe('the steady clock', () => {
  it.each([LARGE_JUMP_MS, -YEAR_MS])('follows a jump of %d ms at once', (jumpMs) => {
    const member = new Member();
    member.jumpTo(jumpMs);
    expect(member.aheadMs).toBe(jumpMs);
  });

  it('runs at the normal rate for ten minutes after a larger jump, and then follows it', () => {
    const member = new Member();
    member.jumpTo(LARGE_JUMP_MS + 1);
    member.trueMs += JUMP_HOLD_MS - 1;
    expect([member.aheadMs, member.clock.heldJumpMs()]).toEqual([0, LARGE_JUMP_MS + 1]);
    member.trueMs += 1;
    expect([member.aheadMs, member.clock.heldJumpMs()]).toEqual([LARGE_JUMP_MS + 1, 0]);
  });

  it.each([0, 2 * YEAR_MS])('starts the ten minutes again if the clock was %d ms ahead in between', (betweenMs) => {
    const member = new Member();
    member.jumpTo(YEAR_MS);
    member.trueMs += JUMP_HOLD_MS - 1;
    member.jumpTo(betweenMs);
    member.jumpTo(YEAR_MS);
    member.trueMs += JUMP_HOLD_MS - 1;
    expect(member.aheadMs).toBe(0);
  });

  it('returns at once from a time that was far behind cluster time', () => {
    const member = new Member();
    member.jumpTo(-YEAR_MS);
    member.jumpTo(0);
    expect(member.aheadMs).toBe(0);
  });

  it('follows a jump as soon as cluster time has', () => {
    const member = new Member();
    member.jumpTo(YEAR_MS);
    member.clusterTimeMs += YEAR_MS;
    expect(member.aheadMs).toBe(YEAR_MS);
  });

  it('follows a jump once a majority has shown it for a few seconds', () => {
    const member = new Member();
    member.jumpTo(YEAR_MS);
    member.hear(YEAR_MS, 0);
    expect(member.aheadMs).toBe(0);
    member.hear(YEAR_MS, YEAR_MS);
    expect(member.aheadMs).toBe(0);
    member.trueMs += SETTLING_MS;
    member.hear(YEAR_MS, YEAR_MS);
    expect(member.aheadMs).toBe(YEAR_MS);
  });

  it.each([[0], [YEAR_MS], [undefined]])(
    'holds back a jump from before its start if one voter has not followed it, while the other is at %s',
    (otherMs) => {
      const member = new Member(YEAR_MS);
      member.hear(0, otherMs);
      expect([member.aheadMs, member.clock.heldJumpMs()]).toEqual([0, YEAR_MS]);
    },
  );

  it('does not take over the time of a voter that is far behind cluster time', () => {
    const member = new Member(YEAR_MS);
    member.hear(-YEAR_MS, YEAR_MS);
    expect(member.aheadMs).toBe(YEAR_MS);
  });

  it('takes over no time once it has settled with a majority', () => {
    const member = new Member(YEAR_MS);
    member.hear(YEAR_MS, undefined);
    member.trueMs += SETTLING_MS;
    member.hear(YEAR_MS, 0);
    expect(member.aheadMs).toBe(YEAR_MS);
  });
});

describe('pruning by age', () => {
  it('pauses for an hour after a large jump has been followed', () => {
    const member = new Member();
    expect(member.clock.aging.wallMs()).toBe(START_MS);
    member.jumpTo(YEAR_MS);
    member.trueMs += JUMP_HOLD_MS;
    member.clock.review();
    member.trueMs += AGING_PAUSE_MS - 1;
    expect(member.clock.aging.wallMs()).toBe(0);
    member.trueMs += 1;
    expect(member.clock.aging.wallMs()).toBe(member.trueMs + YEAR_MS);
  });

  it('pauses after a start with a clock that is far ahead of the state, although that clock is followed', () => {
    const member = new Member(YEAR_MS);
    member.clock.start();
    expect([member.aheadMs, member.clock.mayPruneByAge()]).toEqual([YEAR_MS, false]);
  });

  it.each([
    { peers: [0, 0], mayPrune: true },
    { peers: [5_000, undefined], mayPrune: true },
    { peers: [0, YEAR_MS], mayPrune: true },
    { peers: [-3_600_000, -3_600_000], mayPrune: false },
    { peers: [-3_600_000, undefined], mayPrune: false },
    { peers: [undefined, undefined], mayPrune: false },
  ])('needs a majority that agrees: with the peers at $peers, it is $mayPrune', ({ peers, mayPrune }) => {
    const member = new Member();
    member.hear(...peers);
    expect(member.clock.mayPruneByAge()).toBe(mayPrune);
  });

  it('does not rest on an agreement from before a small jump', () => {
    const member = new Member();
    member.hear(0, 0);
    member.jumpTo(3_600_000);
    expect(member.clock.mayPruneByAge()).toBe(false);
  });
});
