import type { Clock, Logger, Timers } from '@synod/base';
import type { PeerStatus } from '@synod/consensus';
import { MIN_SERVING_LEVEL } from '@synod/jobs';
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
 * How often the leader checks whether it can raise the cluster's feature level. Until then, commands that need a
 * higher level are refused. The check is cheap, so it runs often to keep that period short.
 */
const CHECK_INTERVAL_MS = 200;

/**
 * A leader task that raises the group's feature level, through the log, to the highest level that every member
 * supports.
 *
 * An unreachable member may come back with its old version, so it blocks every level above `MIN_SERVING_LEVEL`. It
 * doesn't block that level itself: below it the cluster serves nobody, and so nobody could remove a dead member.
 */
export class FeatureLevels implements LeaderTask {
  readonly runsWhileHeld = true;
  readonly runsBelowServingLevel = true;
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
    const supported = peers().map((peer) => (isReachable(peer, nowMs) ? peer.featureLevel : MIN_SERVING_LEVEL));
    const level = Math.min(ownLevel, ...supported);
    return level > view.featureLevel && level >= MIN_SERVING_LEVEL ? this.raise(level) : CHECK_INTERVAL_MS;
  }

  private async raise(level: number): Promise<number> {
    const { logger, propose } = this.modules;
    try {
      await propose({ type: 'setFeatureLevel', level });
      logger.info({ featureLevel: level }, 'this feature level is now active');
    } catch (error) {
      logger.info({ error, featureLevel: level }, 'the feature level was not raised; the leader will retry');
    }
    return CHECK_INTERVAL_MS;
  }
}
