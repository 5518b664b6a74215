import { path } from '../api/paths.js';
import { messageOf } from '../api/problem.js';
import { change, read } from '../api/requests.js';
import type { JobFile, JobPlan } from '../api/types.js';

type FileDefinition = JobFile['definitions'][number];

const HOUR_MS = 3_600_000;

export interface SavedDefinition {
  readonly section: 'schedules' | 'queues' | 'limits' | 'notifications' | 'workdays';
  readonly name: string;
  /** The key that the cluster generated for the definition's webhooks. It is returned only once. */
  readonly key: string | undefined;
}

/** What submitting a file has done. */
export interface Receipt {
  readonly saved: readonly SavedDefinition[];
  readonly jobIds: readonly string[];
  readonly replayed?: boolean;
  readonly duplicates?: readonly number[];
  /** Set if the submission failed after some definitions had been saved. */
  readonly failure?: string;
}

/** Sets a file's definitions and then submits its jobs, as `synod submit` does. Throws only if nothing was saved. */
export async function submitFile(file: JobFile): Promise<Receipt> {
  const { jobs, definitions } = file;
  const headers = keyHeaders(file);
  if (jobs.length > 0 && definitions.length > 0) await checkJobs(file);
  const saved: SavedDefinition[] = [];
  try {
    for (const entry of definitions) {
      const definition = await save(entry);
      saved.push(definition);
      await setPaused(definition, entry);
    }
    if (jobs.length === 0) return { saved, jobIds: [] };
    return { saved, ...(await change<Omit<Receipt, 'saved'>>('POST', '/v1/jobs', { jobs }, headers)) };
  } catch (error) {
    if (saved.length === 0) throw error;
    return { saved, jobIds: [], failure: messageOf(error) };
  }
}

/** Throws if a job is invalid, such as by a parameter's value, before any definition has been changed. */
async function checkJobs({ jobs }: JobFile): Promise<void> {
  await read<JobPlan>('/v1/jobs:plan', undefined, { specs: jobs });
}

function keyHeaders({ idempotencyKey, idempotencyKeyLifetimeMs }: JobFile): Record<string, string> {
  if (idempotencyKey === '') return {};
  if (!/^[!-~]([ -~]*[!-~])?$/.test(idempotencyKey)) {
    throw new Error('A browser can send an idempotencyKey only if it is plain ASCII. Change it, or use synod submit.');
  }
  // With exactly one hour, the cluster would take the user's key for one that an older library has generated.
  const lifetimeMs = idempotencyKeyLifetimeMs === String(HOUR_MS) ? String(HOUR_MS + 1) : idempotencyKeyLifetimeMs;
  return {
    'idempotency-key': idempotencyKey,
    ...(lifetimeMs && { 'idempotency-key-lifetime-ms': lifetimeMs }),
  };
}

async function save(entry: FileDefinition): Promise<SavedDefinition> {
  const name = entry.definition?.name ?? '';
  const { section, body } = requestFor(entry);
  const answer = await change<{ webhookKey?: string; signingKey?: string }>('PUT', path`/v1/${section}/${name}`, body);
  return { section, name, key: answer.webhookKey ?? answer.signingKey };
}

function requestFor({ definition, paused }: FileDefinition): { section: SavedDefinition['section']; body: object } {
  const { schedule, queue, limit, notification, workdays } = definition ?? {};
  if (schedule) return { section: 'schedules', body: { spec: schedule, paused } };
  if (queue) return { section: 'queues', body: { settings: queue } };
  if (limit) return { section: 'limits', body: { settings: limit } };
  if (notification) return { section: 'notifications', body: { spec: notification } };
  return { section: 'workdays', body: { spec: workdays } };
}

async function setPaused({ section, name }: SavedDefinition, { paused, pauseReason }: FileDefinition): Promise<void> {
  const at = path`/v1/${section}/${name}`;
  if (paused === true) await change('POST', `${at}:pause`, { reason: pauseReason || 'as its job file says' });
  if (paused === false) await change('POST', `${at}:resume`, {});
}
