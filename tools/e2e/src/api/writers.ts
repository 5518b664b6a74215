// The same writes through the TypeScript library and through the command line, for tests that hold for both.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SynodClient } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { LocalCluster } from '../harness/cluster.js';

export const JOB = { exec: { command: 'true' } };
export const WEBHOOK_SCHEDULE = { webhook: { verify: 'github' }, job: JOB } as const;

/** Each method makes one write, and rejects if it fails. */
export interface Writer {
  submit(queue: string): Promise<unknown>;
  pause(queue: string): Promise<unknown>;
  setPriority(jobId: string, priority: number): Promise<unknown>;
  cancel(jobId: string): Promise<{ readonly alreadyFinal: boolean }>;
  retry(jobId: string): Promise<unknown>;
  delete(jobId: string): Promise<unknown>;
  trigger(scheduleId: string): Promise<{ readonly jobId?: string | undefined }>;
  /** Creates a schedule with a webhook, and returns the key that the cluster has generated. */
  createWebhook(scheduleId: string): Promise<string | undefined>;
}

export type CreateWriter = (cluster: LocalCluster, address: string) => Writer;

export function libraryWriter(_cluster: LocalCluster, address: string): Writer {
  async function call<Result>(write: (client: SynodClient) => Promise<Result>): Promise<Result> {
    const client = new SynodClient({ addresses: [address], deadlineMs: HANG_LIMIT_MS });
    try {
      return await write(client);
    } finally {
      client.close();
    }
  }
  return {
    submit: (queue) => call((client) => client.submit({ ...JOB, queue })),
    pause: (queue) => call((client) => client.queues.pause(queue)),
    setPriority: (jobId, priority) => call((client) => client.change(jobId, { priority })),
    cancel: (jobId) => call((client) => client.cancel(jobId)),
    retry: (jobId) => call((client) => client.retry(jobId)),
    delete: (jobId) => call((client) => client.delete(jobId, { immediate: true })),
    trigger: (scheduleId) => call((client) => client.schedules.trigger(scheduleId)),
    createWebhook: (scheduleId) =>
      call(async (client) => (await client.schedules.set(scheduleId, WEBHOOK_SCHEDULE)).webhookKey),
  };
}

export function cliWriter(cluster: LocalCluster, address: string): Writer {
  async function synod<Output>(...args: string[]): Promise<Output> {
    const env = { SYNOD_ADDRESS: address, SYNOD_OUTPUT: 'json' };
    const { status, stdout, stderr } = await cluster.cli(args, { env });
    if (status !== 0) throw new Error(stderr);
    return JSON.parse(stdout) as Output;
  }
  return {
    submit: (queue) => synod('submit', '--queue', queue, '--', 'true'),
    pause: (queue) => synod('queue', 'pause', queue),
    setPriority: (jobId, priority) => synod('job', 'change', jobId, '--priority', String(priority)),
    cancel: (jobId) => synod('job', 'cancel', jobId),
    retry: (jobId) => synod('job', 'retry', jobId),
    delete: (jobId) => synod('job', 'delete', jobId, '--immediate'),
    trigger: (scheduleId) => synod('schedule', 'trigger', scheduleId),
    async createWebhook(scheduleId) {
      const file = join(cluster.directory, `${scheduleId}.json`);
      writeFileSync(file, JSON.stringify({ schedules: { [scheduleId]: WEBHOOK_SCHEDULE } }));
      const { changes } = await synod<{ changes: { generatedKey?: string }[] }>('apply', file);
      return changes[0]?.generatedKey;
    },
  };
}
