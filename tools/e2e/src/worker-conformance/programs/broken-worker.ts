// The TypeScript worker with one deliberate defect, which the first argument names.
import type { EventEmitter } from 'node:events';
import { ReportOutbox, WorkerLease } from '@synod/rpc';
import { services } from '@synod/wire';
import type { WireHeartbeatResponse, WireSessionResponse } from '@synod/wire';

const DEFECTS = {
  ignoresLease() {
    WorkerLease.prototype.hasLapsed = () => false;
  },
  startsLateAssignments() {
    WorkerLease.prototype.isSure = () => true;
  },
  sendsReportsOnce() {
    ReportOutbox.prototype.sessionLost = () => undefined;
  },
  trustsAnyLeader() {
    misread('heartbeat', (response: WireHeartbeatResponse) => {
      response.leader = { round: '1', priority: 0, nodeId: 'any' };
    });
  },
  ignoresStaleAnswers() {
    misread('session', ({ journalAnswers }: WireSessionResponse) => {
      for (const answer of journalAnswers?.answers ?? []) answer.outcome = 'JOURNAL_OUTCOME_ACCEPTED';
    });
  },
  forgetsTokens() {
    // Each assignment gets one more leading zero. Its token keeps its value, but the worker takes it for a higher one.
    let padding = '';
    misread('session', ({ assignments }: WireSessionResponse) => {
      padding += assignments ? '0' : '';
      for (const assignment of assignments?.assignments ?? []) {
        assignment.fencingToken = padding + assignment.fencingToken;
      }
    });
  },
};

export type Defect = keyof typeof DEFECTS;

/** Changes each response of a gRPC method before the worker sees it. */
function misread(method: 'session' | 'heartbeat', change: (response: never) => void): void {
  const client = services.AgentService.prototype as Record<typeof method, (...args: unknown[]) => EventEmitter>;
  const open = client[method];
  client[method] = function (...args) {
    return open.apply(this, args).on('data', (response) => change(response as never));
  };
}

DEFECTS[process.argv[2] as Defect]();
void import('./worker.js');
