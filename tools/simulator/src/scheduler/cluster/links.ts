import type { NetworkCounts, SeededRandom, SimulatedNetwork } from '@synod/testkit';
import type { VirtualClock } from '@synod/testkit';

/** Tracks which directed links between machines are cut. A cut affects both packets and streams. */
export class Links<M> {
  private readonly cuts = new Map<string, number>();
  private readonly restoreListeners: (() => void)[] = [];

  constructor(readonly network: SimulatedNetwork<M>) {}

  get counts(): NetworkCounts {
    return this.network.counts;
  }

  /**
   * Cuts a link, and returns a function that undoes the cut. The link works again when all its cuts are undone. With
   * `clog`, packets are held and delivered later instead of being lost.
   */
  cut(from: string, to: string, clog: boolean): () => void {
    const link = `${from}>${to}`;
    this.cuts.set(link, (this.cuts.get(link) ?? 0) + 1);
    if (clog) this.network.clog(from, to);
    else this.network.cut(from, to);
    return () => {
      const left = (this.cuts.get(link) ?? 1) - 1;
      this.cuts.set(link, left);
      if (left > 0) return;
      this.network.restoreLink(from, to);
      for (const listener of this.restoreListeners) listener();
    };
  }

  isCut(from: string, to: string): boolean {
    return (this.cuts.get(`${from}>${to}`) ?? 0) > 0;
  }

  onRestored(listener: () => void): void {
    this.restoreListeners.push(listener);
  }
}

/** The delays of simulated streams. Like TCP, a stream keeps its order and retransmits lost frames. */
export interface StreamDelays {
  readonly minDelayMs: number;
  readonly maxDelayMs: number;
  /** The fraction of frames that are lost once and arrive after a retransmission. */
  readonly lossRate: number;
}

export interface StreamModules {
  readonly time: VirtualClock;
  readonly random: SeededRandom;
  readonly links: Pick<Links<unknown>, 'isCut' | 'onRestored'>;
  readonly delays: StreamDelays;
}
