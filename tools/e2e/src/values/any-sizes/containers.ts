// Passes values through each kind of container with the TypeScript library. containers.py does the same in Python.
import { createHash } from 'node:crypto';
import { defineHandler, resultOf, type JobSpec, type SynodClient } from '@synod/client';

/** Describes a value, so that any process can create it. */
export type Recipe = readonly [label: string, sizeBytes: number];
type Recipes = readonly Recipe[];

/** Returns a text whose JSON has the recipe's size. */
export function textOf([label, sizeBytes]: Recipe): string {
  const digits = createHash('shake256', { outputLength: Math.floor(sizeBytes / 2) })
    .update(label)
    .digest('hex');
  return digits.slice(0, sizeBytes - 2);
}

export function hashOf(text: unknown): string {
  return createHash('sha256')
    .update(text as string)
    .digest('hex');
}

const define = <Payload, Result = string[]>(name: string) =>
  defineHandler<Payload, Result>(name, { queue: 'typescript' });
const stepName = (index: number) => `step${index}`;

export const hash = define<string, string>('hash');
const create = define<Recipe, string>('create');
const createItem = define<Recipes, string>('create-item');
const collect = define<{ names: string[]; needsHashing: boolean }>('collect');
const callWithPayloads = define<Recipes>('call-with-payloads');
const callForResults = define<Recipes>('call-for-results');
const runSteps = define<Recipes>('run-steps');
const readMessages = define<{ receives: number; max: number }>('read-messages');
const chat = define<number>('chat');

// A handler sleeps before it returns, so that its values have also passed through a replay.
export const HANDLERS = [
  hash.handler(({ payload }) => hashOf(payload)),
  create.handler(({ payload }) => textOf(payload)),
  createItem.handler(({ payload, item }) => textOf(payload[Number(item)] as Recipe)),
  collect.handler(({ payload, results }) => {
    const values = payload.names.flatMap((name) => results[name] as string | string[]);
    return payload.needsHashing ? values.map(hashOf) : values;
  }),
  callWithPayloads.handler(({ payload, callAll }) => callAll('all', hashJobs(payload))),
  callForResults.handler(async ({ payload, callAll }) => {
    const jobs = payload.map((recipe) => create.job(recipe));
    return (await callAll('all', jobs)).map(hashOf);
  }),
  runSteps.handler(async ({ payload, step, sleep }) => {
    const hashes: string[] = [];
    for (const [index, recipe] of payload.entries())
      hashes.push(hashOf(await step(stepName(index), () => textOf(recipe))));
    await sleep('replay', 1);
    return hashes;
  }),
  readMessages.handler(async ({ payload: { receives, max }, receive, waitForSignal, sleep }) => {
    await waitForSignal('sent');
    const hashes: string[] = [];
    for (let index = 0; index < receives; index += 1) {
      for (const { data } of await receive(stepName(index), { max, timeoutMs: 0 })) hashes.push(hashOf(data));
    }
    await sleep('replay', 1);
    return hashes;
  }),
  chat.handler(async ({ payload: turns, receive, step, sleep }) => {
    const hashes: string[] = [];
    for (let turn = 0; turn < turns; turn += 1) {
      const [question] = await receive(`question${turn}`);
      const answer = await step(`answer${turn}`, () => String(question?.data).toUpperCase());
      hashes.push(hashOf(answer.toLowerCase()));
    }
    await sleep('replay', 1);
    return hashes;
  }),
];

export function hashJobs(recipes: Recipes) {
  return recipes.map((recipe) => hash.job(textOf(recipe)));
}

export function resultsOf(client: SynodClient, jobIds: readonly string[]): Promise<string[]> {
  return Promise.all(jobIds.map(async (jobId) => resultOf<string>(await client.wait(jobId))));
}

async function runWorkflow(
  client: SynodClient,
  given: readonly { job: JobSpec; items?: string[] }[],
  { needsHashing }: { needsHashing: boolean },
): Promise<string[]> {
  const steps = given.map((step, index) => ({ name: stepName(index), ...step }));
  const names = steps.map(({ name }) => name);
  const needs = Object.fromEntries(names.map((name) => [name, 'succeeded' as const]));
  const last = { name: 'last', job: collect.job({ names, needsHashing }), needs };
  const { jobId } = await client.submit({ workflow: { steps: [...steps, last] } });
  const { state, parts } = await client.wait(jobId);
  if (state !== 'succeeded') throw new Error(`the workflow is ${state}: ${parts?.failure}`);
  return resultOf(await client.wait(`${jobId}.last`));
}

async function sendAll(client: SynodClient, job: JobSpec, recipes: Recipes): Promise<string> {
  const { jobId } = await client.submit(job);
  for (const recipe of recipes) await client.send(jobId, 'text', textOf(recipe));
  return jobId;
}

async function sendAndRead(client: SynodClient, recipes: Recipes, max: number): Promise<string[]> {
  const jobId = await sendAll(client, readMessages.job({ receives: recipes.length / max, max }), recipes);
  await client.signal(`${jobId}.sent`);
  return resultOf(await client.wait(jobId));
}

/** Each function returns the hashes of the values that have arrived, in order. */
export const CONTAINERS = {
  'batch payloads': async (client, recipes) => {
    const submit = () => client.submitMany(hashJobs(recipes), { idempotencyKey: hashOf(JSON.stringify(recipes)) });
    await submit();
    // The repetition is refused unless it stores the same payloads.
    return resultsOf(client, await submit());
  },
  'workflow payloads': (client, recipes) => {
    const steps = hashJobs(recipes).map((job) => ({ job }));
    return runWorkflow(client, steps, { needsHashing: false });
  },
  'workflow results': (client, recipes) => {
    const steps = recipes.map((recipe) => ({ job: create.job(recipe) }));
    return runWorkflow(client, steps, { needsHashing: true });
  },
  'item results': (client, recipes) => {
    const step = { job: createItem.job(recipes), items: [...recipes.keys()].map(String) };
    return runWorkflow(client, [step], { needsHashing: true });
  },
  'call payloads': (client, recipes) => client.run(callWithPayloads.job(recipes)),
  'call results': (client, recipes) => client.run(callForResults.job(recipes)),
  'durable step results': (client, recipes) => client.run(runSteps.job(recipes)),
  'queued messages': (client, recipes) => sendAndRead(client, recipes, 1),
  'digest messages': (client, recipes) => sendAndRead(client, recipes, recipes.length),
  'chat messages': async (client, recipes) => {
    const jobId = await sendAll(client, chat.job(recipes.length), recipes);
    return resultOf<string[]>(await client.wait(jobId));
  },
} satisfies Record<string, (client: SynodClient, recipes: Recipes) => Promise<string[]>>;

export type Container = keyof typeof CONTAINERS;
