import type { NodeId } from '@synod/consensus';
import { callUnary } from '@synod/rpc';
import type { Kernel } from '../../kernel/kernel.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { StoreMonitor } from './store-monitor.js';

/** What the voters see of the value store. */
export interface Survey {
  /** The markers that a majority of the voters sees, in order. */
  readonly markers: readonly string[];
  /** True if every voter has answered that it has no `--value-store`. */
  readonly isUnwanted: boolean;
}

export interface SurveyModules extends Pick<Kernel, 'members' | 'identity'> {
  readonly monitor: Pick<StoreMonitor, 'report'>;
  readonly transport: Pick<Transport, 'clusterClient'>;
}

/** How long another coordinator may take to report its store. */
const PEER_DEADLINE_MS = 1_000;

type Answer = { readonly markers: readonly string[] } | 'noOption' | 'noAnswer';

export async function surveyVoters(modules: SurveyModules): Promise<Survey> {
  const answers = await Promise.all(modules.members.voters.map(({ id }) => ask(modules, id)));
  const seen = answers.map((answer) => (typeof answer === 'string' ? [] : answer.markers));
  const hasMajority = (marker: string) => seen.filter((markers) => markers.includes(marker)).length > seen.length / 2;
  return {
    markers: [...new Set(seen.flat())].filter(hasMajority).sort(),
    isUnwanted: answers.every((answer) => answer === 'noOption'),
  };
}

async function ask({ identity, monitor, transport }: SurveyModules, id: NodeId): Promise<Answer> {
  if (id === identity.nodeId) return monitor.report() ?? 'noOption';
  try {
    const options = { deadlineMs: PEER_DEADLINE_MS };
    const status = await callUnary(transport.clusterClient(id), 'getMemberStatus', { brief: true }, options);
    if (status.clusterId !== identity.clusterId) return 'noAnswer';
    return status.member?.valueStore ?? 'noOption';
  } catch {
    return 'noAnswer';
  }
}
