import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { MIN_SERVING_LEVEL } from '@synod/jobs';
import { parseArguments } from './arguments.js';
import { drain } from './checks/drain.js';
import { Cluster } from './cluster/cluster.js';
import { DeclaredFields } from './coverage/declared-fields.js';
import { runRandomLog } from './random-log.js';
import { runScript, runStep } from './run-script.js';
import type { Script, Step } from './script.js';
import { shrink } from './shrink.js';
import { START_MS } from './world.js';

const REGRESSIONS = join(__dirname, 'regressions');

function step(slot: number, type: string, input: object): Step {
  return { slot, atMs: START_MS, actions: [{ type, input }] };
}

const RAISE_LEVEL = step(1, 'setFeatureLevel', { command: { type: 'setFeatureLevel', level: MIN_SERVING_LEVEL } });

function submission(slot: number, fields: object): Step {
  return step(slot, 'submitJob', { request: { spec: { exec: { command: 'true' }, ...fields } } });
}

it.each(readdirSync(REGRESSIONS))('the script %s, which once had a fault, has none', async (file) => {
  const script = JSON.parse(readFileSync(join(REGRESSIONS, file), 'utf8')) as Script;
  expect(await runScript(script)).toBeUndefined();
});

it.each([
  ['approvals', 1],
  ['approvals', 2],
  ['approvals', 3],
  ['namedLimits', 1],
  ['namedLimits', 2],
  ['pastTimes', 1],
  ['pastTimes', 2],
  ['prefetching', 1],
  ['uniqueKeys', 1],
] as const)('the log about %s with the seed %i has no fault', async (subject, seed) => {
  const { fault } = await runRandomLog(seed, { subject, hasPipelines: false, isCrowded: false });
  expect(fault).toBeUndefined();
});

it('a request that the coordinator rejects never reaches the log', async () => {
  const cluster = new Cluster({});
  await runStep(cluster, RAISE_LEVEL);
  const [refusal] = await runStep(cluster, submission(2, { onDuplicate: 'DUPLICATE_POLICY_REPLACE' }));
  expect(refusal).toMatchObject({ facts: { code: 'invalidRequest' } });
  expect(cluster.machine.appliedSlot).toBe(1);
});

it('no request reaches the log before the level at which a coordinator serves', async () => {
  const cluster = new Cluster({});
  await runStep(cluster, submission(1, {}));
  expect(cluster.machine.appliedSlot).toBe(0);
});

it('draining runs a delayed job in a paused queue', async () => {
  const cluster = new Cluster({});
  await runStep(cluster, RAISE_LEVEL);
  await runStep(cluster, submission(2, { delayMs: 60_000 }));
  await runStep(cluster, step(3, 'pauseQueue', { request: { queue: 'default' } }));
  await drain(cluster);
  expect(cluster.machine.counts()).toMatchObject({ succeeded: 1 });
});

it('draining reports a job that is never offered to the planner', async () => {
  const cluster = new Cluster({});
  await runStep(cluster, RAISE_LEVEL);
  await runStep(cluster, submission(2, {}));
  jest.spyOn(cluster.machine, 'readyClasses').mockImplementation(() => [].values());
  await expect(drain(cluster)).rejects.toMatchObject({ invariant: 'no job is stuck after draining' });
});

it('shrinking keeps only the steps and fields that the fault needs, and their slots', async () => {
  const fault = { kind: 'a unique key', detail: '' };
  const steps = [RAISE_LEVEL, submission(2, {}), submission(3, { priority: 1, uniqueKey: 'key' }), submission(4, {})];
  const run = (script: Script) => Promise.resolve(JSON.stringify(script).includes('uniqueKey') ? fault : undefined);
  const { script } = await shrink({ script: { options: { maxNodes: 1 }, steps }, fault }, run);
  expect(script).toEqual({ options: {}, steps: [step(3, 'submitJob', { request: { spec: { uniqueKey: 'key' } } })] });
});

it('a declared field counts as missing until a command has it', () => {
  const fields = new DeclaredFields();
  fields.accepted({ type: 'cancelJob', jobId: 'j', reason: '' });
  expect(fields.missing().filter((path) => path.startsWith('cancelJob'))).toEqual([
    'cancelJob.ifRevision',
    'cancelJob.part',
    'cancelJob.force',
    'cancelJob.ifPartRevision',
  ]);
});

it.each([
  ['--minutes', '0'],
  ['--seed', 'x'],
  ['--logs', '1', '--minutes', '1'],
])('the arguments %s %s are rejected', (...argv) => {
  expect(() => parseArguments(argv)).toThrow('--');
});
