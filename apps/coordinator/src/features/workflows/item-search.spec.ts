import { matchesFilter } from '@synod/jobs';
import type { JobId } from '@synod/jobs';
import { aSpec } from '../../testing/basics.spec-support.js';
import { aNestedStep, aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { matchingItems } from './item-search.js';

const ITEMS = ['{"customer":"Acme","plan":"pro"}', '{"customer":"Globex","plan":"pro"}'];

async function finds(run: TestParent, name: string, text: string, maySeeRun = true): Promise<boolean> {
  const findParent = (jobId: JobId) => run.machine.job(jobId);
  const filter = matchingItems({ states: [], queue: '', childJobs: true, text }, findParent, () => maySeeRun);
  return matchesFilter(await run.job(name), filter);
}

describe('the search for a text', () => {
  it('finds a child job by its own item and by its label', async () => {
    const run = new TestParent(aWorkflow(aStep('bill', [], { items: ITEMS })));
    expect(await finds(run, 'bill.0', 'customer=acme')).toBe(true);
    expect(await finds(run, 'bill.0', '"plan":"pro"')).toBe(true);
    expect(await finds(run, 'bill.1', 'acme')).toBe(false);
  });

  it("finds the steps of an item's workflow", async () => {
    const run = new TestParent(aWorkflow(aNestedStep('each', [aStep('load')], { items: ITEMS })));
    expect([await finds(run, 'each.0.load', 'acme'), await finds(run, 'each.1.load', 'acme')]).toEqual([true, false]);
  });

  it('searches no item for a caller who may not see the whole run', async () => {
    const run = new TestParent(aWorkflow(aStep('bill', [], { items: ITEMS })));
    expect(await finds(run, 'bill.0', 'acme', false)).toBe(false);
  });

  it('searches no item of a step with a secret payload', async () => {
    const job = aSpec({ task: { kind: 'handler', handler: 'charge', payload: '', secretPayload: true } });
    const run = new TestParent(aWorkflow(aStep('bill', [], { items: ITEMS, job })));
    expect(await finds(run, 'bill.0', 'acme')).toBe(false);
  });
});
