import type { Clock, Logger, Timers } from '@synod/base';
import type { PeerStatus } from '@synod/consensus';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import { isHeard } from '../replica/fitness.js';
import { LeaderLoop } from './leader-loop.js';
import type { LeaderTask } from './leader-tasks.js';

export interface FeatureLevelsModules {
  readonly view: Pick<JobsView, 'featureLevel'>;
  /** The highest level that this member supports, and may begin. */
  readonly ownLevel: number;
  readonly peers: () => readonly PeerStatus[];
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Proposes in the present leadership only. */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/** A look is a few comparisons; until the level has risen, a new group refuses what its members support. */
const LOOK_INTERVAL_MS = 200;

/**
 * On the leader: begins the highest feature level that every member supports, through the log. A member that isn't heard counts as
 * one that supports nothing new, for it may come back with the program it had.
 */
export class FeatureLevels implements LeaderTask {
  readonly runsWhileHeld = true;
  readonly loops: readonly LeaderLoop[];

  constructor(private readonly modules: FeatureLevelsModules) {
    this.loops = [new LeaderLoop(() => this.look(), modules)];
  }

  private look(): number | Promise<number> {
    const { view, ownLevel, peers, clock } = this.modules;
    // A level is never taken back.
    if (view.featureLevel >= ownLevel) return Infinity;
    const nowMs = clock.monotonicMs();
    const level = Math.min(ownLevel, ...peers().map((peer) => (isHeard(peer, nowMs) ? peer.featureLevel : 0)));
    return level > view.featureLevel ? this.raise(level) : LOOK_INTERVAL_MS;
  }

  private async raise(level: number): Promise<number> {
    const { logger, propose } = this.modules;
    try {
      await propose({ type: 'setFeatureLevel', level });
      logger.info({ featureLevel: level }, 'all members support this feature level: it begins');
    } catch (error) {
      logger.info({ error, featureLevel: level }, 'the feature level was not raised; whoever leads tries again');
    }
    return LOOK_INTERVAL_MS;
  }
}
