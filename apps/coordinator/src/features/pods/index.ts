import type { Command } from '@synod/jobs';
import { POD_LINGER_MS } from '@synod/wire';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import { podNamePrefix } from '../workers/index.js';
import type { Workers } from '../workers/index.js';
import { podRpcs } from './pod-rpcs.js';

export interface PodsOptions {
  readonly workers: Pick<Workers, 'sessions'>;
}

/** How long a pod's output may take to be copied. The pod's credential lasts longer. */
const COPY_WAIT_MS = POD_LINGER_MS - 20_000;
const CLOSE_TIMEOUT_MS = 10_000;

/**
 * Sets up jobs in Kubernetes pods (ADR 0102): the RPC of the launchers, and the end of each pod. Create it after the logs
 * feature, which must see the end of an attempt first.
 */
export function podsFeature(kernel: Kernel, { workers }: PodsOptions) {
  const { view, reads, identity, clock, logger } = kernel;
  const propose = (command: Command, timeoutMs: number) => kernel.propose(command, { sheddable: false, timeoutMs });

  /** Lets a pod whose job has stopped exit, once its output is copied. A launcher deletes the pod when it is closed. */
  async function release(workerId: string, incarnation: number): Promise<void> {
    await workers.sessions.outputCopier?.untilCopied(workerId, COPY_WAIT_MS);
    // An interrupted pod must exit before the kubelet writes the reason for which its attempt waits.
    if (view.activeAttempts(workerId).length > 0) return workers.sessions.session(workerId)?.workerClosed();
    await propose({ type: 'closeWorker', workerId, incarnation, cause: 'left' }, CLOSE_TIMEOUT_MS);
  }

  kernel.onApplied(({ events }) => {
    for (const event of events) {
      // A pod whose coordinator has died opens a session with another one, which then takes over.
      if (event.type !== 'attemptFinished' && event.type !== 'workerChanged') continue;
      const pod = view.access.pod(event.workerId);
      if (pod?.endedAtMs === undefined && pod?.interruption === undefined) continue;
      const worker = view.worker(event.workerId);
      if (worker?.coordinatorId !== identity.nodeId) continue;
      // After a failure, the pod's credential expires, and the leader closes the pod as it does a silent worker.
      release(worker.workerId, worker.incarnation).catch((error: unknown) =>
        logger.info({ pod: worker.workerId, error }, 'a finished pod was not closed'),
      );
    }
  });

  const namePrefix = podNamePrefix(identity.formerClusterIds?.at(-1) ?? identity.clusterId);
  return { rpcs: podRpcs({ view, reads, propose, namePrefix, wallMs: () => clock.wallMs() }) } satisfies Feature;
}
