import { NO_REFUSED_DELIVERIES, withRefusedDeliveries } from '@synod/jobs';
import type { JobsView } from '@synod/jobs';
import type { WireFetchWebhookRefusalsResponse, WireWebhookRefusalsInput } from '@synod/wire';
import { sumByCode } from './local-refusals.js';
import type { LocalRefusals, MemberRefusals } from './local-refusals.js';

export interface GatherModules {
  readonly view: Pick<JobsView, 'schedule'>;
  readonly local: Pick<LocalRefusals, 'of'>;
  readonly peerIds: () => readonly string[];
  readonly ask: (peerId: string, scheduleId: string) => Promise<WireFetchWebhookRefusalsResponse>;
}

/**
 * Combines a schedule's recorded refusals with those that each coordinator has only in memory. Returns undefined if
 * there is nothing to report. `readPoint` resolves once `view` has every write that was acknowledged before the call.
 */
export async function gatherRefusals(
  modules: GatherModules,
  scheduleId: string,
  readPoint: () => Promise<unknown>,
): Promise<WireWebhookRefusalsInput | undefined> {
  const { view, local } = modules;
  const peerIds = modules.peerIds();
  const answers = await Promise.all(peerIds.map((peerId) => refusalsOfPeer(modules, peerId, scheduleId)));
  const members = [local.of(scheduleId), ...answers.filter((answer) => answer !== undefined)];
  // The state is read last, so that it has each batch that has left a coordinator's memory meanwhile.
  await readPoint();
  const recorded = view.schedule(scheduleId)?.refusedDeliveries ?? NO_REFUSED_DELIVERIES;
  const { deliveries, dropped } = members
    .flatMap((member) => member.unrecorded)
    .reduce(withRefusedDeliveries, recorded);
  const unverified = sumByCode(members.flatMap((member) => member.unverified));
  const missingCoordinators = peerIds.filter((_, index) => answers[index] === undefined);
  if (deliveries.length + dropped + unverified.length + missingCoordinators.length === 0) return undefined;
  return { deliveries, dropped, unverified, missingCoordinators };
}

/** Returns undefined if the coordinator is unreachable. */
async function refusalsOfPeer(
  { ask }: GatherModules,
  peerId: string,
  scheduleId: string,
): Promise<MemberRefusals | undefined> {
  try {
    return fromWire(await ask(peerId, scheduleId));
  } catch {
    return undefined;
  }
}

function fromWire({ unrecorded, unverified }: WireFetchWebhookRefusalsResponse): MemberRefusals {
  return {
    unrecorded: unrecorded.map(({ deliveries, dropped }) => ({
      deliveries: deliveries.map((it) => ({ ...it, atMs: Number(it.atMs), sizeBytes: Number(it.sizeBytes) })),
      dropped: Number(dropped),
    })),
    unverified: unverified.map((it) => ({ code: it.code, count: Number(it.count), lastAtMs: Number(it.lastAtMs) })),
  };
}
