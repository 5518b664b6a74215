import { splitBySize } from '@synod/base';
import type { Logger } from '@synod/base';
import { attemptRefToWire, attemptReportToWire, fencingTokenFromString } from '@synod/contracts';
import { estimateBytes } from '@synod/jobs';
import type { AttemptReport } from '@synod/jobs';
import { AddressRotation, callUnary, ClientPool, rpcError, toRpcError, withFailover } from '@synod/rpc';
import type { RpcError, RpcSecurity } from '@synod/rpc';
import { services } from '@synod/wire';
import type { AgentServiceClient, WireSessionResponse } from '@synod/wire';
import { endReport, tailsIn } from '../shared/reports/attempt-report.js';
import { attemptDirectory, type DataDirectory } from '../shared/storage/data-directory.js';
import { messageOf } from '../shared/platform/platform.js';
import type { AttemptSnapshot } from '../shared/protocol/guard-protocol.js';
import type { FinalReport } from './guard.js';

/**
 * How long to keep trying to tell the cluster that the agent died. Trying for longer is rarely useful: by then the
 * cluster has noticed the missing heartbeats itself, except for jobs with an unusually long `lostAfterMs`.
 */
const REPORT_DEADLINE_MS = 60_000;

/** How long one coordinator may take to answer a call, or to acknowledge the next batch of reports. */
const CALL_DEADLINE_MS = 5_000;

/** The estimated size of the reports in one message. Even the smallest reports stay below `REPORTS_MAX` with it. */
const MAX_BATCH_BYTES = 1024 * 1024;

/**
 * The first sequence number for the reports that are sent in the name of an agent that has died. It is higher than any
 * number that the agent itself can have used.
 */
const FIRST_SEQUENCE = 2 ** 50;

export interface FinalReportModules {
  readonly log: Logger;
  readonly directory: DataDirectory;
}

/**
 * Tells a coordinator that the agent died and its running attempts were killed, so that their jobs can run elsewhere at
 * once. First delivers the results of attempts that had finished but that the agent hadn't reported yet. Otherwise the
 * cluster would consider those attempts lost and run their jobs a second time. Never rejects.
 */
export async function reportGuardEnded(
  report: FinalReport,
  signal: AbortSignal,
  modules: FinalReportModules,
): Promise<void> {
  const { workerId, incarnation, ended, results, target } = report;
  if (target.addresses.length === 0) return;
  const clients = new ClientPool(services.AgentService, target.security as unknown as RpcSecurity);
  const request = {
    workerId,
    incarnation,
    ended: ended.map(({ jobId, attempt, fencingToken }) => ({ jobId, attempt, fencingToken })),
  };
  const reports = results.flatMap((it) => resultReport(it, modules.directory));
  try {
    await withFailover(
      new AddressRotation(target.addresses),
      async ({ address, deadlineMs }) => {
        const client = clients.get(address);
        // If one coordinator fails and the next is tried, these reports may be delivered twice. Duplicates are
        // harmless.
        if (reports.length > 0) await deliver(client, report, reports, signal);
        const options = { deadlineMs: Math.min(deadlineMs, CALL_DEADLINE_MS), signal };
        await callUnary(client, 'reportGuardEnded', request, options);
      },
      { deadlineMs: REPORT_DEADLINE_MS, signal, retryable: isTransient },
    );
    modules.log.info({ ended: ended.length, results: results.length }, 'reported that the agent died');
  } catch (error) {
    modules.log.error({ error: messageOf(error) }, 'could not report that the agent died');
  } finally {
    clients.close();
  }
}

function isTransient(error: RpcError): boolean {
  return ['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'RESOURCE_EXHAUSTED', 'INTERNAL', 'UNKNOWN'].includes(error.status);
}

function resultReport(
  { key, jobId, attempt, fencingToken, ending }: AttemptSnapshot,
  directory: DataDirectory,
): AttemptReport[] {
  if (ending === null) return [];
  const ref = { jobId, attempt, fencingToken: fencingTokenFromString(fencingToken) };
  return [endReport(ref, ending, tailsIn(attemptDirectory(directory, key).root))];
}

/**
 * Opens a session in the name of the agent that died, and sends its attempt reports. Closes the session once the
 * coordinator has acknowledged them.
 */
function deliver(
  client: AgentServiceClient,
  { workerId, incarnation, target, ended }: FinalReport,
  reports: readonly AttemptReport[],
  signal: AbortSignal,
): Promise<void> {
  const call = client.session({ deadline: Date.now() + REPORT_DEADLINE_MS });
  const abort = (): void => call.cancel();
  signal.addEventListener('abort', abort, { once: true });
  const waiting = new Set<string>();
  let silence: NodeJS.Timeout;
  return new Promise<void>((resolve, reject) => {
    // A new try starts from the first report, so a delivery that makes progress must not be cut off.
    const giveUp = () => reject(rpcError('DEADLINE_EXCEEDED', '', 'The coordinator did not answer in time.'));
    silence = setTimeout(giveUp, CALL_DEADLINE_MS);
    call.on('data', (message: WireSessionResponse) => {
      if (message.welcome || message.reportsAcknowledged) silence.refresh();
      if (message.welcome) {
        for (const [index, batch] of [...splitBySize(reports, MAX_BATCH_BYTES, estimateBytes)].entries()) {
          const sequence = String(FIRST_SEQUENCE + index);
          waiting.add(sequence);
          call.write({ reports: { sequence, reports: batch.map(attemptReportToWire) } });
        }
      }
      for (const sequence of message.reportsAcknowledged?.sequences ?? []) waiting.delete(sequence);
      if (message.reportsAcknowledged && waiting.size === 0) resolve();
    });
    call.on('error', (error) => reject(toRpcError(error)));
    call.on('status', () =>
      reject(rpcError('UNAVAILABLE', 'SESSION_ENDED', 'The session ended before the results were taken.')),
    );
    const held = [
      ...reports.map((it) => attemptRefToWire(it)),
      ...ended.map(({ jobId, attempt, fencingToken }) => ({ jobId, attempt, fencingToken })),
    ];
    // Connect as a worker that can't run anything. Otherwise the cluster would assign new jobs to this dead agent.
    call.write({ hello: { workerId, incarnation, ...target.worker, runsExec: false, handlers: [], held } });
  }).finally(() => {
    clearTimeout(silence);
    signal.removeEventListener('abort', abort);
    call.cancel();
  });
}
