import type { WireJobSpecInput } from '@synod/wire';
import { violatedFields, wireSpec } from '../contracts.spec-support.js';
import { jobSpecFromWire, jobSpecToWire } from './job-spec.js';

const read = (spec: WireJobSpecInput) => jobSpecFromWire(wireSpec(spec));
const exec = { command: 'true' };
const unique = { exec, uniqueKey: 'k' };
const aliased = { exec, alias: 'a', keep: {} };
const debounced = { ...unique, onDuplicate: 'DUPLICATE_POLICY_REPLACE', delayMs: 10, maxDelayMs: 50 } as const;
const newest = { ...unique, onDuplicate: 'DUPLICATE_POLICY_CANCEL' } as const;

describe('a unique job', () => {
  it('survives the way to a client and back', () => {
    const spec = read(debounced);
    expect(spec).toMatchObject({ uniqueKey: 'k', onDuplicate: 'replace', maxDelayMs: 50 });
    expect(read(jobSpecToWire(spec))).toEqual(spec);
  });

  it('can be debounced with the policy cancel', () => {
    expect(read({ ...debounced, ...newest })).toMatchObject({ onDuplicate: 'cancel', maxDelayMs: 50 });
  });

  it.each<[string, WireJobSpecInput]>([
    ['unique_key', { exec, uniqueKey: 'k'.repeat(257) }],
    ['on_duplicate', { ...debounced, uniqueKey: '' }],
    ['max_delay_ms', { ...unique, maxDelayMs: 50 }],
    ['max_delay_ms', { ...debounced, delayMs: 51 }],
    ['max_delay_ms', { ...debounced, ...newest, delayMs: 51 }],
    ['unique_for_ms', { ...newest, uniqueForMs: 1_000 }],
    ['alias', { exec, alias: 'a' }],
    ['alias', { ...aliased, uniqueKey: 'a' }],
    ['alias', { ...aliased, ...newest }],
    ['alias', { ...aliased, array: { size: 2 } }],
    ['on_failure.alias', { exec, onFailure: aliased }],
    ['workflow.steps[0].job.alias', { workflow: { steps: [{ name: 'a', job: aliased, items: ['1'] }] } }],
    ['on_failure.unique_key', { exec, onFailure: unique }],
    ['workflow.steps[0].job.unique_key', { workflow: { steps: [{ name: 'a', job: unique }] } }],
  ])('is refused for its %s', (field, spec) => {
    expect(violatedFields(() => read(spec))).toEqual([`spec.${field}`]);
  });
});
