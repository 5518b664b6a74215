import type { ExposedMetrics } from '@synod/observability';
import type { Component } from './components/component.js';
import type { LeaderTask } from './leadership/leader-tasks.js';
import type { OwnStatus } from './member-status.js';

/** The fields that a feature contributes to `synod cluster status`. */
export type FeatureStatus = Partial<
  Pick<
    OwnStatus,
    | 'outdated'
    | 'outputGap'
    | 'stores'
    | 'backup'
    | 'memoryBytes'
    | 'heapLimitBytes'
    | 'secretsKeys'
    | 'valueStore'
    | 'warnings'
  >
>;

/**
 * The callbacks through which the coordinator's core (the kernel) runs one feature. Features start in the order in
 * which they are listed, and stop in reverse order. An error in a callback degrades the feature, and never stops the
 * replica.
 */
export interface FeatureHooks {
  /** The component that the feature's errors degrade. Set by `CoordinatorKernel.createFeature`. */
  readonly component?: Component;
  /** Background tasks that run only while this coordinator is the leader. */
  readonly leaderTasks?: readonly LeaderTask[];
  /** Registers the feature's metrics. Called once, before the coordinator starts. */
  readonly metrics?: (registry: ExposedMetrics) => void;
  readonly status?: () => FeatureStatus;

  /**
   * Runs after the replicated state is loaded and before the gRPC server listens. If it rejects with a `TypedError`,
   * such as a port that is in use, the coordinator fails to start. Any other error is a bug, and degrades the feature.
   */
  readonly prepare?: () => Promise<void>;
  /** Runs right after the replica has started. There may be no leader yet. */
  readonly start?: () => void;
  /** Runs when this coordinator has been removed from the group. The process keeps running. */
  readonly removed?: () => void;
  /** First step of a shutdown: take no new work. The replica still runs, and calls in progress get time to finish. */
  readonly drain?: () => Promise<void> | void;
  /**
   * The last step of a shutdown, in which the feature releases its remaining resources. Commands can no longer be
   * proposed at this point. Also called if the coordinator failed to start.
   */
  readonly stop?: () => Promise<void> | void;
}
