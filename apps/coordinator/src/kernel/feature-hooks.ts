import type { ExposedMetrics } from '@synod/observability';
import type { LeaderTask } from './leadership/leader-tasks.js';
import type { OwnStatus } from './member-status.js';

/** The fields that a feature contributes to `synod cluster status`. */
export type FeatureStatus = Partial<Pick<OwnStatus, 'outdated' | 'stores' | 'backup'>>;

/** What a feature hands to the kernel. Features start in the order of their list, and stop in reverse. */
export interface FeatureHooks {
  /** The kernel runs these while this coordinator leads. */
  readonly leaderTasks?: readonly LeaderTask[];
  /** Registers the feature's metrics. Called once, before the start. */
  readonly metrics?: (registry: ExposedMetrics) => void;
  readonly status?: () => FeatureStatus;

  /** Runs when the state is loaded, before the gRPC server listens. A rejection fails the start. */
  readonly prepare?: () => Promise<void>;
  /** Runs right after the replica has started. There may be no leader yet. */
  readonly start?: () => void;
  /** Runs when this coordinator has been removed from the group. The process keeps running. */
  readonly removed?: () => void;
  /** First step of a shutdown: take no new work. The replica still runs, and calls in progress get time to finish. */
  readonly drain?: () => Promise<void> | void;
  /** Last step of a shutdown: release what is left. Proposals are refused by now. Also called after a failed start. */
  readonly stop?: () => Promise<void> | void;
}
