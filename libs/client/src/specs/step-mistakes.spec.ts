import { specToWire } from '../convert/spec.js';
import type { JobSpec } from '../types.js';
import { script } from './script.js';
import { workflow } from './workflow.js';

const job: JobSpec = { handler: { handler: 'work' } };
const severalLines: JobSpec = { exec: { command: 'sh', args: ['-c', 'cp a b\nrm a'] } };
const flow = workflow()
  .step('create', job)
  .step('check', job, { needs: ['create'] });

it('the builder refuses a step with always and no needs, also in a nested workflow', () => {
  const mistaken = flow.step('destroy', job, { always: true });
  expect(() => mistaken.job()).toThrow("add needs: ['check'] to run it last, or needs: [] to run it first");
  expect(() => workflow().step('nested', mistaken)).toThrow('destroy');
});

it.each([{ needs: [] }, { needs: ['check'] }, { when: 'check.rows > 0' }, { forEach: 'check.names' }] as const)(
  'the builder accepts a step with always and %j',
  (options) => {
    expect(flow.step('destroy', job, { always: true, ...options }).job().workflow?.steps).toHaveLength(3);
  },
);

it('the builder accepts a step with always that all other steps wait for', () => {
  const prepared = workflow()
    .step('prepare', job, { always: true })
    .step('work', job, { needs: ['prepare'] });
  expect(prepared.job().workflow?.steps[0]?.needs).toEqual({});
});

it.each([
  ['exec', severalLines, {}],
  ['retry', { ...job, retry: { maxAttempts: 0 } }, {}],
  ['needs', job, { needs: { create: 'failed', check: 'succeeded' } }],
  ['needs', job, { needs: { create: 'failed' }, when: 'create.code == 3' }],
  ['forEach', job, { forEach: 'many' }],
] as const)('the builder refuses a mistake in %s, unless the step ignores that key', (key, spec, options) => {
  const earlier = flow.step('many', { ...job, array: 10_001 } as JobSpec);
  expect(() => earlier.step('last', spec, options).job()).toThrow(`give the step ignore: ['${key}']`);
  const meant = earlier.step('last', spec, { ...options, ignore: [key] }).job();
  expect(specToWire(meant).workflow?.steps).toHaveLength(4);
});

it('the builder refuses several lines in an on-failure job, and takes them as a script', () => {
  expect(() => flow.job({ onFailure: severalLines })).toThrow('onFailure.exec gives a shell several lines');
  expect(flow.job({ onFailure: { exec: script('cp a b\nrm a') } }).onFailure).toBeDefined();
});
