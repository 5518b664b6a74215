import { jobSpecFromWire } from '@synod/contracts';
import type { JobSpec } from '@synod/jobs';
import { loadWire } from '@synod/wire';
import type { WireJobSpec, WireJobSpecInput } from '@synod/wire';
import { withRunKeys } from './corrected-keys.js';

function received(spec: WireJobSpecInput): WireJobSpec {
  const { serialize, deserialize } = loadWire().messages.JobSpec;
  return deserialize(serialize(spec));
}

function correct(before: WireJobSpecInput, correction: WireJobSpecInput): JobSpec {
  return jobSpecFromWire(withRunKeys(received(correction), jobSpecFromWire(received(before))));
}

function workflowOf(jobs: Record<string, WireJobSpecInput>): WireJobSpecInput {
  return { workflow: { steps: Object.entries(jobs).map(([name, job]) => ({ name, job })) } };
}

const PLAIN = { exec: { command: 'true' } };
const ACME = { ...PLAIN, limitKey: 'acme' };
const GLOBEX = { ...PLAIN, limitKey: 'globex' };
const WAIT = { wait: {} };
const ACCOUNT = { params: [{ name: 'account' }], paramValues: { account: 'acme' } };
const BY_ACCOUNT = { ...PLAIN, limitKeyFrom: 'params.account' };

it.each<[string, WireJobSpecInput, WireJobSpecInput, WireJobSpecInput]>([
  ['a job keeps its key', ACME, PLAIN, ACME],
  ['a key that is named wins', ACME, GLOBEX, GLOBEX],
  ['a path that is named wins', GLOBEX, { ...BY_ACCOUNT, ...ACCOUNT }, { ...BY_ACCOUNT, ...ACCOUNT }],
  [
    'a kept path reads the corrected value',
    { ...BY_ACCOUNT, ...ACCOUNT },
    { ...PLAIN, ...ACCOUNT, paramValues: { account: 'globex' } },
    { ...BY_ACCOUNT, ...ACCOUNT, paramValues: { account: 'globex' } },
  ],
  [
    'each step keeps its own key or none, at all levels and in any order',
    workflowOf({ a: ACME, b: PLAIN, c: workflowOf({ a: GLOBEX }) }),
    workflowOf({ c: workflowOf({ a: PLAIN }), b: PLAIN, a: PLAIN }),
    workflowOf({ c: workflowOf({ a: GLOBEX }), b: PLAIN, a: ACME }),
  ],
  [
    'an on-failure job keeps its own key',
    { ...ACME, onFailure: GLOBEX },
    { ...PLAIN, onFailure: PLAIN },
    { ...ACME, onFailure: GLOBEX },
  ],
  [
    'new jobs get the key that the steps share, except for a wait',
    workflowOf({ a: WAIT, b: workflowOf({ old: ACME }) }),
    { ...workflowOf({ a: PLAIN, b: workflowOf({ old: PLAIN, added: PLAIN, ask: WAIT }) }), onFailure: PLAIN },
    { ...workflowOf({ a: ACME, b: workflowOf({ old: ACME, added: ACME, ask: WAIT }) }), onFailure: ACME },
  ],
  [
    'a new job gets no key if the steps share none',
    workflowOf({ a: ACME, b: PLAIN }),
    { ...workflowOf({ a: PLAIN, b: PLAIN }), onFailure: PLAIN },
    { ...workflowOf({ a: ACME, b: PLAIN }), onFailure: PLAIN },
  ],
  [
    'a step keeps its key when it becomes a nested workflow, or stops being one',
    workflowOf({ a: ACME, b: workflowOf({ inner: GLOBEX }) }),
    workflowOf({ a: workflowOf({ inner: PLAIN }), b: PLAIN }),
    workflowOf({ a: workflowOf({ inner: ACME }), b: GLOBEX }),
  ],
])('in a correction, %s', (_what, before, correction, expected) => {
  expect(correct(before, correction)).toEqual(jobSpecFromWire(received(expected)));
});

it('refuses a correction that removes the parameter from which a job takes its key', () => {
  expect(() => correct({ ...BY_ACCOUNT, ...ACCOUNT }, PLAIN)).toThrow('params.account, which is not a parameter');
});
