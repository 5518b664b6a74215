import { performance } from 'node:perf_hooks';
import type { CancelTimer, Clock, Timers } from '@synod/base';
import type { WireLeaderHint } from '@synod/wire';
import type { KernelLeadership } from '../kernel/kernel.js';

export interface LeaderHintsModules {
  readonly leadership: Pick<KernelLeadership, 'serving' | 'leader' | 'onChange'>;
  readonly nodeId: string;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  /** Returns the fraction of the time since the previous call in which the event loop was busy. */
  readonly sampleLoad: () => number;
  /** True while this coordinator can't send every job to its workers. */
  readonly lacksSecretsKey?: () => boolean;
}

/** Returns the hint to add to a reply, or undefined, which is the usual case. Call it for each reply on one stream. */
export type Adviser = () => WireLeaderHint | undefined;

const SAMPLE_MS = 1_000;
/** The leader invites callers below `SPARE_LOAD`, and sends them away above `FULL_LOAD`. The gap prevents flapping. */
const SPARE_LOAD = 0.7;
const FULL_LOAD = 0.9;
/** A move costs about as much as it saves on this many replies, so a caller with less to do stays where it is. */
const REPLIES_PER_HINT = 100;
const CALLER_PAUSE_MS = 2_000;
/**
 * The shortest time between two hints, over all callers. After an election, callers then move a few at a time, so the
 * leader's measured load can rise before too many have moved.
 */
const HINT_PAUSE_MS = 100;

/** Sends busy clients and workers to the leader, which saves them two hops, while it has capacity to spare (ADR 0070). */
export class LeaderHints {
  /** The event loop's load over the last few seconds, from 0 to 1. */
  private load = 0;
  private nextHintAtMs = -Infinity;
  private stopSampling: CancelTimer | undefined;

  constructor(private readonly modules: LeaderHintsModules) {}

  /** True while this coordinator leads and has capacity to spare. */
  get invitesCallers(): boolean {
    if (this.modules.lacksSecretsKey?.()) return false;
    return this.stopSampling !== undefined && this.modules.leadership.serving && this.load < SPARE_LOAD;
  }

  /** Starts to measure the load. `onChange` is called whenever `invitesCallers` may have changed. */
  start(onChange: () => void): void {
    const { leadership, timers, sampleLoad } = this.modules;
    leadership.onChange(onChange);
    sampleLoad();
    this.stopSampling = timers.every(SAMPLE_MS, () => {
      this.load = (this.load + sampleLoad()) / 2;
      onChange();
    });
    onChange();
  }

  stop(): void {
    this.stopSampling?.();
    this.stopSampling = undefined;
  }

  /** Creates the adviser of one stream. While `mayMove` returns false, its caller is not sent to the leader. */
  adviser(mayMove: () => boolean = () => true): Adviser {
    let replies = 0;
    let pausedUntilMs = -Infinity;
    return () => {
      replies += 1;
      const hint = replies < REPLIES_PER_HINT ? undefined : this.currentHint(mayMove);
      if (hint === undefined) return undefined;
      const nowMs = this.modules.clock.monotonicMs();
      if (nowMs < pausedUntilMs || nowMs < this.nextHintAtMs) return undefined;
      replies = 0;
      pausedUntilMs = nowMs + CALLER_PAUSE_MS;
      this.nextHintAtMs = nowMs + HINT_PAUSE_MS;
      return hint;
    };
  }

  private currentHint(mayMove: () => boolean): WireLeaderHint | undefined {
    const { leadership, nodeId } = this.modules;
    if (leadership.serving) return this.load > FULL_LOAD ? 'LEADER_HINT_LEAVE' : undefined;
    const isLedByAnother = leadership.leader !== undefined && leadership.leader !== nodeId;
    return isLedByAnother && mayMove() ? 'LEADER_HINT_FIND' : undefined;
  }
}

/** Returns a `sampleLoad` function for this process. */
export function eventLoopLoad(): () => number {
  let last = performance.eventLoopUtilization();
  return () => {
    const previous = last;
    last = performance.eventLoopUtilization();
    // The utilization of an interval without length is not a number.
    return performance.eventLoopUtilization(last, previous).utilization || 0;
  };
}
