import { SynodClientError, type Job, type JobFilter, type ScheduleDefinition, type SynodClient } from '@synod/client';
import { traceOf } from './script.js';
import { isFields, mapFields } from './table.js';
import { WAIT_LIMIT_MS, type Call, type Target } from './target.js';

/** Performs a scenario's calls with the TypeScript library. `client` is a cluster's client or a test client. */
export function clientTarget(client: SynodClient, own: string): Target {
  return async (call) => {
    try {
      return { answer: withReadableBytes(await perform(client, own, call)) };
    } catch (error) {
      if (!(error instanceof SynodClientError)) throw error;
      const { code, reason, violations } = error.facts;
      return { refusal: { code, reason, message: error.message, field: violations[0]?.field } };
    }
  };
}

async function perform(client: SynodClient, own: string, call: Call): Promise<unknown> {
  const { method, options = {}, topic = 'message', data } = call;
  // Scenarios also pass invalid arguments, so checking them is left to the client.
  const argument = call.argument as never;
  const methods: Record<string, () => unknown> = {
    runJobs: () => undefined,
    notes: () => traceOf(own).notes,
    resume: () => traceOf(own).resumed.add(argument),
    submit: () => client.submit(argument, options),
    submitMany: () => client.submitBatch(argument, options),
    send: () => client.send(argument, topic, data, options),
    get: async () => withResult(await client.get(argument)),
    wait: async () => withResult(await client.wait(argument, { timeoutMs: WAIT_LIMIT_MS })),
    cancel: () => client.cancel(argument, options),
    retry: () => client.retry(argument, options),
    delete: () => client.delete(argument, options),
    change: () => client.change(argument, options),
    resubmit: () => client.resubmit(argument, options),
    signal: () => client.signal(argument, options),
    list: async () => (await listJobs(client, argument)).map(({ jobId }) => jobId),
    listJobs: () => listJobs(client, argument),
    count: () => client.bulk.count(argument, options),
    cancelMany: () => client.bulk.cancel({ filter: argument, ...options }),
    deleteMany: () => client.bulk.delete({ filter: argument, ...options }),
    setSchedule: () => client.schedules.set(argument, options as unknown as ScheduleDefinition),
    getSchedule: () => client.schedules.get(argument),
    trigger: () => client.schedules.trigger(argument, options),
    pauseSchedule: () => client.schedules.pause(argument, options),
    resumeSchedule: () => client.schedules.resume(argument, options),
    deleteSchedule: () => client.schedules.delete(argument, options),
  };
  if (methods[method] === undefined) throw new Error(`unknown action: ${method}`);
  return methods[method]();
}

async function listJobs(client: SynodClient, filter: JobFilter): Promise<Job[]> {
  const jobs: Job[] = [];
  for await (const job of client.list(filter)) jobs.push(withResult(job));
  return jobs;
}

function withResult(job: Job): Job & { readonly result?: unknown } {
  return job.state === 'succeeded' ? { ...job, result: job.attempts.at(-1)?.result } : job;
}

function withReadableBytes(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withReadableBytes);
  if (!ArrayBuffer.isView(value)) return isFields(value) ? mapFields(value, withReadableBytes) : value;
  const text = Buffer.from(value as Uint8Array).toString();
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
