import { cgroupLimits } from '../../shared/resources/cgroups.js';
import type { Trial } from '../../shared/protocol/container-order.js';
import type { ContainerStartOrder } from '../../shared/containers/container-plan.js';
import { causeOf, type CallResult } from '../../shared/containers/engine-call.js';
import type { ContainerEngine } from '../../shared/containers/engine.js';
import { ContainerError } from '../../shared/containers/errors.js';
import { runTrial } from '../../shared/containers/trial-container.js';

const ENGINE_ERROR = /^(docker: )?Error( response from daemon)?: |^unable to upgrade to tcp/m;
/** After these errors nobody knows how far the start got, because a part of the engine died or didn't answer. */
const BROKEN_OFF = /\bEOF\b|transport is closing|ttrpc: closed|connection re|deadline exceeded|context canceled/;

/**
 * Whether the engine answered a start with a refusal. The state `created` alone doesn't prove that a container never
 * ran, because the engine may have died between starting the container and recording that.
 */
export function isRefusedStart(client: CallResult): boolean {
  const { status, stderr } = client;
  return status !== null && status !== 0 && ENGINE_ERROR.test(stderr) && !BROKEN_OFF.test(causeOf(client));
}

/** Throws `trialFailed` if this host can't start any container like the job's. Call it when that one was refused. */
export async function checkHost(
  engine: ContainerEngine,
  { container, limits }: ContainerStartOrder,
  imageId: string,
  directory: string,
): Promise<void> {
  const withoutGpus: Trial = {
    hasNetwork: container.network === undefined,
    limits: cgroupLimits(limits).map(({ name }) => name),
    gpus: [],
    fallbackImageId: imageId,
  };
  const trials = container.gpus.length === 0 ? [withoutGpus] : [withoutGpus, { ...withoutGpus, gpus: container.gpus }];
  for (const trial of trials) {
    const cause = await runTrial(engine, trial, { engine: container.engine, labels: container.labels, directory });
    if (cause !== undefined) throw new ContainerError({ code: 'trialFailed', trial }, cause);
  }
}
