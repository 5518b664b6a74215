import { TestClient } from '../testing.js';
import { pickSurplus } from './surplus-payloads.js';

const KIB = 1024;

const jobOf = (kib: number, fill: number) => ({ handler: { handler: 'work', payload: Buffer.alloc(kib * KIB, fill) } });
const jobsOf = (count: number, kib: number) => Array.from({ length: count }, (_, index) => jobOf(kib, index));
const workflowOf = (jobs: ReturnType<typeof jobsOf>) => ({
  workflow: { steps: jobs.map((job, index) => ({ name: `step${index}`, job })) },
});

async function countStored(client: TestClient, jobIds: readonly string[]): Promise<number> {
  const jobs = await Promise.all(jobIds.map((jobId) => client.get(jobId)));
  const specs = jobs.flatMap(({ spec }) => [
    spec,
    spec.onFailure,
    ...(spec.workflow?.steps ?? []).map(({ job }) => job),
  ]);
  return specs.filter((spec) => spec?.handler?.payloadRef).length;
}

// The Python library's tests have the same table.
it.each([
  { kib: [200, 250, 250, 250, 256, 250, 250, 250, 250, 250], picked: [4, 1] },
  { kib: [200, 1, 200], picked: [0] },
  { kib: [1, 255], picked: [1, 0] },
  { kib: [], picked: [] },
])('of payloads with $kib KiB, those at $picked go to the store', ({ kib, picked }) => {
  expect(pickSurplus(kib.map((size) => size * KIB))).toEqual(picked);
});

it.each([
  { name: 'a batch that just fits', specs: jobsOf(15, 200), stored: 0 },
  { name: 'a batch with one job too many', specs: jobsOf(16, 200), stored: 6 },
  { name: 'a batch beyond the size of a message', specs: jobsOf(60, 200), stored: 50 },
  { name: 'a workflow with one step too many', specs: [workflowOf(jobsOf(12, 200))], stored: 2 },
  { name: 'a workflow whose steps share a payload', specs: [workflowOf(jobsOf(20, 0).fill(jobOf(200, 1)))], stored: 0 },
  {
    name: 'a job that is too large with its onFailure',
    specs: [{ ...jobOf(200, 1), onFailure: jobOf(200, 2) }],
    stored: 1,
  },
])('$name has $stored stored payloads, and can be repeated with its key', async ({ specs, stored }) => {
  const client = new TestClient({ handlers: [] });
  const jobIds = await client.submitMany(specs, { idempotencyKey: 'key' });
  expect(await countStored(client, jobIds)).toBe(stored);
  expect(await client.submitMany(specs, { idempotencyKey: 'key' })).toEqual(jobIds);
});

it('secret payloads stay inline, and the others make room for them', async () => {
  const client = new TestClient({ handlers: [] });
  const secrets = jobsOf(16, 200).map(({ handler }) => ({ handler: { ...handler, secretPayload: true } }));
  await expect(client.submitMany(secrets)).rejects.toMatchObject({ code: 'invalidArgument' });
  expect(await countStored(client, await client.submitMany([...secrets.slice(1), ...jobsOf(4, 100)]))).toBe(4);
});
