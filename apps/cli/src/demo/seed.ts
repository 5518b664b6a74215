import type { Definition, SynodClient } from '@synod/client';
import { uploadBundles } from '../files/upload.js';

/** The set, as in `synod apply --set`, that the demo's queues and schedules belong to. */
export const DEMO_SET = 'demo';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

/** How far back these schedules are backfilled. Every other schedule is triggered once. */
const BACKFILL_MS: Readonly<Record<string, number>> = {
  'nightly-sales': 14 * DAY_MS,
  'sales-forecast': 6 * DAY_MS,
  'sync-inventory': 10 * MINUTE_MS,
};

const TRIGGER_PARAMS: Readonly<Record<string, Record<string, string>>> = {
  'deploy-shop': { version: '2.4.1' },
};

/**
 * Creates the definitions that the cluster lacks, and starts the demo's schedules that have never run. Existing
 * definitions are not changed, so a second call keeps the user's edits and completes an interrupted first call.
 */
export async function seedDemo(client: SynodClient, definitions: readonly Definition[]): Promise<void> {
  const changes = await client.definitions.plan(definitions);
  for (const { kind, name, action } of changes) {
    const definition = definitions.find((it) => it.name === name && it[kind] !== undefined);
    if (action === 'create' && definition !== undefined) await create(client, definition);
    if (kind === 'schedule') await startFirstRuns(client, name);
  }
}

async function create(client: SynodClient, definition: Definition): Promise<void> {
  const job = definition.schedule?.job;
  if (job !== undefined) await uploadBundles(client, [job]);
  await client.definitions.apply(definition);
}

async function startFirstRuns({ schedules }: SynodClient, scheduleId: string): Promise<void> {
  const { set, ledger } = await schedules.get(scheduleId);
  // A schedule that the demo did not apply belongs to the user, even if it has the name of a demo schedule.
  if (set !== DEMO_SET || ledger.length > 0) return;
  const backfillMs = BACKFILL_MS[scheduleId];
  if (backfillMs === undefined) {
    await schedules.trigger(scheduleId, { params: TRIGGER_PARAMS[scheduleId] ?? {} });
    return;
  }
  const toMs = Date.now();
  await schedules.backfill(scheduleId, { fromMs: toMs - backfillMs, toMs, overlap: 'allowAll' });
}
