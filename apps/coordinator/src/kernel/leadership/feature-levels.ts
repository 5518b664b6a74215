import type { Clock, Logger, Timers } from '@synod/base';
import type { PeerStatus } from '@synod/consensus';
import type { Command, CommandReply, JobsView } from '@synod/jobs';
import { isReachable } from '../replica/fitness.js';
import { LeaderLoop } from './leader-loop.js';
import type { LeaderTask } from './leader-tasks.js';

export interface FeatureLevelsModules {
  readonly view: Pick<JobsView, 'featureLevel'>;
  /** The highest feature level that this member supports. */
  readonly ownLevel: number;
  readonly peers: () => readonly PeerStatus[];
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Proposes a command once. If leadership changes, the command is not sent again to the new leader. */
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/**
 * How often the leader checks whether it can raise the cluster's feature level. A new cluster starts at a low level,
 * and refuses commands that need a higher one. The check is cheap, so it runs often to keep that period short.
 */
const CHECK_INTERVAL_MS = 200;

/**
 * A leader task that raises the group's feature level, through the log, to the highest level that every member
 * supports. An unreachable member blocks the raise, because it may come back with its old version.
 */
export class FeatureLevels implements LeaderTask {
  readonly runsWhileHeld = true;
  readonly loops: readonly LeaderLoop[];

  constructor(private readonly modules: FeatureLevelsModules) {
    this.loops = [new LeaderLoop(() => this.check(), modules)];
  }

  private check(): number | Promise<number> {
    const { view, ownLevel, peers, clock } = this.modules;
    // The group already runs at the highest feature level that this node supports. The level never falls, so stop
    // checking.
    if (view.featureLevel >= ownLevel) return Infinity;
    const nowMs = clock.monotonicMs();
    const level = Math.min(ownLevel, ...peers().map((peer) => (isReachable(peer, nowMs) ? peer.featureLevel : 0)));
    return level > view.featureLevel ? this.raise(level) : CHECK_INTERVAL_MS;
  }

  private async raise(level: number): Promise<number> {
    const { logger, propose } = this.modules;
    try {
      await propose({ type: 'setFeatureLevel', level });
      logger.info({ featureLevel: level }, 'all members support this feature level: it is now active');
    } catch (error) {
      logger.info({ error, featureLevel: level }, 'the feature level was not raised; the leader will retry');
    }
    return CHECK_INTERVAL_MS;
  }
}
