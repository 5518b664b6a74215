import { addGauge } from '../../kernel/kernel-metrics.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import { DeletionForgetter } from './deletion-forgetter.js';
import type { DeletionForgetterModules } from './deletion-forgetter.js';

/**
 * Keeps deletions in the state until they are complete (ADR 0046). The RPCs that delete jobs are in the feature `jobs`,
 * and each member's purge is in the kernel.
 */
export function deletionsFeature(kernel: Kernel, { deleteStored }: Pick<DeletionForgetterModules, 'deleteStored'>) {
  const { view, members, stampClock, timers } = kernel;
  const forgetter = new DeletionForgetter({
    view,
    memberIds: () => members.members.map(({ id }) => id),
    deleteStored,
    propose: kernel.proposeAsLeader,
    clock: stampClock,
    timers,
  });
  return {
    rpcs: {},
    leaderTasks: [forgetter],
    metrics: (registry) =>
      addGauge(
        registry,
        'synod_deletions_pending',
        'Deleted jobs that the cluster remembers until every coordinator has purged them',
        () => view.deletions.size,
      ),
  } satisfies Feature;
}
