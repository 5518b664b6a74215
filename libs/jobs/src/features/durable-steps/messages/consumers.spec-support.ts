import type { ReceiveWrite } from '../../../model/commands/journal-commands.js';
import type { JobId, JobSpec } from '../../../model/records/jobs/job.js';
import { anEnd } from '../../../testing/machine.spec-support.js';
import { aHandlerJob } from '../calls/calls.spec-support.js';
import { RetryDriver } from '../retry/journal-retry.spec-support.js';

export const CONSUMER = aHandlerJob({ uniqueKey: 'account' });

export function receive(name: string, fields: Partial<ReceiveWrite> = {}): ReceiveWrite {
  return { kind: 'receive', name, topics: ['add'], max: 1, ...fields };
}

export class ConsumerDriver extends RetryDriver {
  /** Sends a message by id or by key, and returns the id of its job. */
  sendTo(to: JobId | JobSpec, data: string, topic = 'add'): JobId {
    const recipient = typeof to === 'string' ? { jobId: to } : { jobId: '', job: to };
    const reply = this.command({ type: 'sendMessage', ...recipient, topic, data, idempotencyKey: '' });
    if (reply.type !== 'messageSent') throw new Error(JSON.stringify(reply));
    return reply.jobId;
  }

  /** Runs one attempt that receives, and then restarts its job with another payload. */
  round(jobId: JobId, write = receive('next', { timeoutMs: 0 })): void {
    const attempt = this.assign(jobId, 'w');
    this.record(attempt, write);
    const end = anEnd('failed', { restarted: true });
    const report = { ...attempt, startedAtMs: undefined, finishedAtMs: undefined, end, restartPayload: 'Mg==' };
    this.command({ type: 'reportAttempts', workerId: 'w', incarnation: 1, reports: [report] });
  }

  unread(jobId: JobId): string[] {
    return this.job(jobId).journal?.mailbox?.map(({ data }) => data) ?? [];
  }

  passedOnTo(jobId: JobId): JobId {
    return this.job(jobId).journal?.passedOn?.jobId ?? 'nobody';
  }
}
