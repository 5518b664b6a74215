import { jobToWire } from '@synod/contracts';
import { matchesFilter } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import { aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { matchingChildren, pageWithRunInputs, withRunInputs } from './runs-of-children.js';

const DATE = '2025-03-03';
const ANY_JOB = { states: [], queue: '' };

/** Returns a run with the step `convert`, and that step's first item. */
async function aRun(value = 'bern') {
  const inputs = { date: DATE, params: [{ name: 'shop', type: 'string', value }] } as const;
  const run = new TestParent({ ...aWorkflow(aStep('convert', [], { items: ['a'] })), inputs });
  const modules = { view: run.machine, ownHistory: { find: () => undefined } };
  return { run, modules, item: (await run.findJob(`${run.jobId}.convert.0`)) as JobRecord };
}

describe('an item of a step', () => {
  it('is shown with the date and the parameters of its run', async () => {
    const { run, item } = await aRun();
    const shown = jobToWire(await withRunInputs(item, run.findJob, () => true));
    expect(shown).toMatchObject({ date: DATE, spec: { paramValues: { shop: 'bern' } } });
  });

  it('is shown without the parameters to a caller who may not see its workflow', async () => {
    const { run, item } = await aRun();
    expect((await withRunInputs(item, run.findJob, () => false)).spec.inputs).toEqual({ date: DATE });
  });

  it('matches the date of its run, and no other', async () => {
    const { modules, item } = await aRun();
    const matches = (date: string) =>
      matchesFilter(
        item,
        matchingChildren(modules, { ...ANY_JOB, childJobs: true, date }, () => true),
      );
    expect([matches(DATE), matches('2025-03-04')]).toEqual([true, false]);
  });

  it('moves to the next page if large parameters fill the page', async () => {
    const { modules, item } = await aRun('x'.repeat(60_000));
    const { parent = '' } = item.part ?? {};
    const jobs = Array.from({ length: 100 }, (_, index) => ({ ...item, part: { parent, index } }));
    const query = { filter: { ...ANY_JOB, parent }, summary: false };
    const page = await pageWithRunInputs(modules, { jobs, nextPageToken: '' }, query, () => true);
    expect(page.jobs.length).toBeLessThan(100);
    expect(page.nextPageToken).toBe(String(page.jobs.length));
  });
});
