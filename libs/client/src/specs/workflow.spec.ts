import type { JobSpec } from '../types.js';
import { workflow } from './workflow.js';

const job: JobSpec & { readonly '~result'?: { rows: number; dry: boolean } } = { handler: { handler: 'work' } };

it('the builder takes combined conditions, and checks the path that they begin with', () => {
  const flow = workflow()
    .step('a', job)
    .step('b', job, { when: 'a.rows > 0 and not a.dry == true' })
    .step('c', job, { when: 'not (a.rows > 0 or a.dry == true)' })
    // @ts-expect-error The result of `a` has no field `row`.
    .step('d', job, { when: 'a.row > 0 and a.dry == true' });
  expect(flow.job().workflow?.steps[1]?.when).toBe('a.rows > 0 and not a.dry == true');
});

it('items keep their digits', () => {
  const flow = workflow().step('a', job, { forEach: [1234567890123456789n, '007', { id: 1 }] });
  expect(flow.job().workflow?.steps[0]?.items).toEqual(['1234567890123456789', '007', '{"id":1}']);
});
