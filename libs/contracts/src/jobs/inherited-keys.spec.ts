import { SpecsHasher } from '@synod/jobs';
import type { SpecsHash } from '@synod/jobs';
import { overTheWire } from '../contracts.spec-support.js';
import { CLUSTER_DEFAULTS } from '../specs/job-spec.js';
import { SubmissionReader, submitJobFromWire, submitJobsFromWire } from './job-requests.js';

const INHERITED = { limitKey: 'acme', limitKeyInherited: true };

const job = (fields: object = {}) => ({ exec: { command: 'true' }, ...fields });
const workflow = (...jobs: object[]) => ({
  workflow: { steps: jobs.map((step, index) => ({ name: `step${index}`, job: step })) },
});
const request = (specs: object[]) => overTheWire('SubmitJobsRequest', { specs, idempotencyKey: 'k' });
const submit = (specs: object[]) => submitJobsFromWire(request(specs));

function hashOf(specs: object[]): SpecsHash {
  const hasher = new SpecsHasher();
  for (const spec of submit(specs).specs) hasher.add(spec);
  return hasher.finish();
}

describe.each<[string, (key: object) => object[]]>([
  ['a job', (key) => [job(key)]],
  ['a job between others with keys of their own', (key) => [job({ limitKey: 'a' }), job(key), job({ limitKey: 'b' })]],
  ['a step beside one with a key of its own', (key) => [workflow(job({ limitKey: 'a' }), job(key))]],
  ['a step of a nested workflow', (key) => [workflow(workflow(job(key)))]],
  ['an on-failure job', (key) => [job({ limitKey: 'a', onFailure: job(key) })]],
])('the inherited limit key of %s', (_what, specsWith) => {
  it('is left out of the hash for the idempotency key', () => {
    expect(submit(specsWith(INHERITED)).contextFreeHash).toEqual(hashOf(specsWith({})));
  });

  it('is stored like any other key', () => {
    const unmarked = submit(specsWith({ limitKey: 'acme' }));
    expect(submit(specsWith(INHERITED)).specs).toStrictEqual(unmarked.specs);
    expect(unmarked).not.toHaveProperty('contextFreeHash');
  });
});

it('the hash of a single job leaves out its inherited limit key and its trace context', () => {
  const spec = job({ ...INHERITED, labels: { traceparent: 'a' } });
  const command = submitJobFromWire(overTheWire('SubmitJobRequest', { spec, idempotencyKey: 'k' }));
  expect(command.contextFreeHash).toEqual(hashOf([job()]));
});

it('the hash without inherited limit keys counts each repeat of a job', () => {
  const reader = new SubmissionReader(CLUSTER_DEFAULTS);
  for (const spec of [job({ priority: 1 }), job(INHERITED)]) {
    reader.add(request([spec]));
    reader.addSame();
  }
  expect(reader.finish().contextFreeHash).toEqual(hashOf([job({ priority: 1 }), job({ priority: 1 }), job(), job()]));
});
