import { accessModes } from '@synod/contracts';
import type { WireGetAccessReportResponse, WireGetAccessReportResponseInput } from '@synod/wire';
import type { Gate } from '../../api/access/gate.js';
import type { Refusals } from '../../api/access/refusals.js';

export interface AccessReportModules {
  readonly coordinatorId: string;
  readonly gate: Pick<Gate, 'mode' | 'alwaysRequiresTokens' | 'tolerated'>;
  readonly refusals: Pick<Refusals, 'count' | 'report'>;
  readonly canAuthenticateProcesses: () => boolean;
  readonly peerIds: () => readonly string[];
  readonly reportOf: (peerId: string) => Promise<WireGetAccessReportResponse>;
}

type Report = { [Key in keyof WireGetAccessReportResponseInput]-?: NonNullable<WireGetAccessReportResponseInput[Key]> };

/** Reports the callers that this coordinator refused, or would refuse if tokens were required. */
export function ownReport({
  coordinatorId,
  gate,
  refusals,
  canAuthenticateProcesses,
  peerIds,
}: AccessReportModules): Report {
  const tolerated = gate.tolerated();
  // `tolerated` lists the open streams that would be refused if access tokens were required. Record each stream's
  // caller with a count of 0. That updates only the time when the caller was last seen, so that a stream opened long
  // ago still shows up as current.
  for (const { caller, reason } of tolerated) refusals.count(caller, reason, 0);
  const obstacles = [];
  if (peerIds().length > 0 && !canAuthenticateProcesses()) {
    obstacles.push(`${coordinatorId} has neither a certificate that names it nor --cluster-key-file`);
  } else if (tolerated.some(({ caller }) => caller.method === 'exchange')) {
    obstacles.push(
      `${coordinatorId} is called by a coordinator that presents neither its certificate nor the cluster key`,
    );
  }
  const refused = refusals.report().map((it) => ({ ...it, coordinatorId }));
  return { access: accessModes.toWire[gate.mode], refused, obstacles, unreachable: [] };
}

/** Asks every reachable coordinator which callers it has refused, and merges the answers into one report. */
export async function clusterReport(modules: AccessReportModules): Promise<Report> {
  const peerIds = modules.peerIds();
  const answers = await Promise.allSettled(peerIds.map(modules.reportOf));
  const own = ownReport(modules);
  const all: Report[] = [own, ...answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []))];
  return {
    access: own.access,
    refused: all
      .flatMap(({ refused }) => refused)
      .sort((left, right) => Number(right.lastAtMs) - Number(left.lastAtMs)),
    obstacles: all.flatMap(({ obstacles }) => obstacles).sort(),
    unreachable: peerIds.filter((_id, index) => answers[index]?.status === 'rejected'),
  };
}
