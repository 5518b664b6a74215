// With a value store, values of any sizes pass through any container. SYNOD_TEST_SEED chooses the drawn cases, and
// SYNOD_E2E_DRAWS says how many each library gets.
import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { JobSpec } from '@synod/client';
import { TEST_SEED } from '@synod/testkit';
import { LocalCluster } from '../../harness/cluster.js';
import { ROOT, runToEnd } from '../../harness/processes.js';
import { until } from '../../harness/until.js';
import { createWorkDirectory } from '../../harness/work-directory.js';
import { findPython, nodeCommand, pythonCommand } from '../../worker-conformance/commands.js';
import { WorkerProcess } from '../../worker-conformance/worker-process.js';
import { drawCases, FIXED_CASES, uniformSizes } from './cases.js';
import { CONTAINERS, hash, hashJobs, hashOf, resultsOf, textOf, type Recipe } from './containers.js';

const DRAWS = Number(process.env['SYNOD_E2E_DRAWS'] ?? 10);
const CASES = [...FIXED_CASES, ...drawCases(TEST_SEED, DRAWS)];
const FOLDER = join(ROOT, 'tools/e2e/src/values/any-sizes');
const PYTHONPATH = [FOLDER, join(ROOT, 'sdks/python/src')].join(delimiter);

const python = process.env['SYNOD_E2E_PYTHON'] ?? findPython();
const itWithPython = python === undefined ? it.skip : it;
const workers: WorkerProcess[] = [];
let cluster: LocalCluster;

async function startWorker(workerId: string, command: string): Promise<void> {
  const logFile = join(cluster.directory, 'logs', `${workerId}.log`);
  const worker = new WorkerProcess({ command, workerId, addresses: cluster.addresses, logFile });
  workers.push(worker);
  await worker.untilRegistered(cluster.client);
}

beforeAll(async () => {
  const coordinatorArgs = ['--value-store', createWorkDirectory('synod-values-')];
  cluster = await LocalCluster.start({ coordinators: 1, agents: 0, coordinatorArgs });
  await until('the value store', async () => (await cluster.status()).valueStore?.available || undefined);
  await startWorker('typescript', nodeCommand(join(FOLDER, 'worker.ts')));
  if (python !== undefined) await startWorker('python', pythonCommand(python, PYTHONPATH, 'containers --processes 2'));
});

afterAll(async () => {
  for (const worker of workers) await worker.kill();
  await cluster.stop();
});

/** The values depend on the test's name, so that no test finds those of another in the store. */
function recipesOf(sizes: readonly number[]): Recipe[] {
  const test = hashOf(expect.getState().currentTestName).slice(0, 8);
  return sizes.map((size, index) => [`${test}-${index}`, size]);
}

const hashesOf = (recipes: readonly Recipe[]) => recipes.map((recipe) => hashOf(textOf(recipe)));
const workflowOf = (jobs: readonly JobSpec[]): JobSpec => ({
  workflow: { steps: jobs.map((job, index) => ({ name: `step${index}`, job })) },
});

it.each(CASES)('in TypeScript, $title arrive unchanged', async ({ container, sizes }) => {
  const recipes = recipesOf(sizes);
  expect(await CONTAINERS[container](cluster.client, recipes)).toEqual(hashesOf(recipes));
});

itWithPython.each(CASES)('in Python, $title arrive unchanged', async ({ container, sizes }) => {
  const recipes = recipesOf(sizes);
  const finished = await runToEnd(python ?? '', [join(FOLDER, 'containers.py'), container], {
    env: { PYTHONPATH, SYNOD_ADDRESS: cluster.httpOf('c1') },
    stdin: JSON.stringify(recipes),
  });
  expect(finished).toMatchObject({ status: 0, stderr: '' });
  expect(JSON.parse(finished.stdout)).toEqual(hashesOf(recipes));
});

it('a submitter takes payloads that are too large together, in one call or in many', async () => {
  const recipes = recipesOf(uniformSizes(50, 200));
  const jobs = hashJobs(recipes);
  const submitter = cluster.client.submitter();
  const [together, apart, withOnFailure] = await Promise.all([
    submitter.submitMany(jobs),
    Promise.all(jobs.map((job) => submitter.submit(job))),
    Promise.all(jobs.slice(0, 2).map((job) => submitter.submit({ ...job, onFailure: job }))),
  ]);
  await submitter.close();
  expect(await resultsOf(cluster.client, together)).toEqual(hashesOf(recipes));
  expect(await resultsOf(cluster.client, apart)).toEqual(hashesOf(recipes));
  expect(await resultsOf(cluster.client, withOnFailure)).toEqual(hashesOf(recipes.slice(0, 2)));
});

it('a plan finds applied schedules unchanged, although it has to name other payloads by their hashes', async () => {
  const { definitions } = cluster.client;
  const jobs = hashJobs(recipesOf(uniformSizes(45, 200)));
  const all = [...jobs, workflowOf(jobs.slice(0, 12))].map((job, index) => ({
    name: `schedule${index}`,
    schedule: { cron: '0 0 29 2 *', job },
  }));
  const actions = async () => (await definitions.plan(all)).map(({ action }) => action);
  expect(await actions()).toEqual(all.map(() => 'create'));
  for (const definition of all) await definitions.apply(definition);
  expect(await actions()).toEqual(all.map(() => 'none'));
});

it.each([
  { before: 12, correctedKib: 250 },
  { before: 11, correctedKib: 150 },
])('correcting one step beside $before payloads of 200 KiB changes no other step', async ({ before, correctedKib }) => {
  const { client } = cluster;
  const kept = hashJobs(recipesOf(uniformSizes(before, 200)));
  const failing = hash.job(7 as never, { retry: { maxAttempts: 1 } });
  const { jobId } = await client.submit(workflowOf([...kept, failing]));
  expect((await client.wait(jobId)).state).toBe('failed');
  const corrected = recipesOf(uniformSizes(1, correctedKib));
  const { correction } = await client.retry(jobId, { spec: workflowOf([...kept, ...hashJobs(corrected)]) });
  expect(correction).toEqual({ retriedSteps: [`step${before}`], keptSteps: [] });
  await client.wait(jobId);
  expect(await resultsOf(client, [`${jobId}.step${before}`])).toEqual(hashesOf(corrected));
});

it('the command line validates and runs a job file whose payloads are too large together', async () => {
  const file = join(cluster.directory, 'workflow.json');
  const steps = recipesOf(uniformSizes(12, 200)).map(
    (recipe, index) =>
      [`step${index}`, { queue: 'typescript', handler: 'hash', payload: JSON.stringify(textOf(recipe)) }] as const,
  );
  writeFileSync(file, JSON.stringify({ jobs: Object.fromEntries(steps) }));
  expect(await cluster.cli(['validate', file])).toMatchObject({ status: 0, stderr: '' });
  expect(await cluster.cli(['submit', file, '--wait'])).toMatchObject({ status: 0 });
});
