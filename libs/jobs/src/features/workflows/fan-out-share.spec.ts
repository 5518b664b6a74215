import type { InnerSpec, Step } from '../../model/records/jobs/job.js';
import { aSpec } from '../../testing/machine.spec-support.js';
import { aNestedStep, NestingDriver } from './nested.spec-support.js';
import { anArray, aStep, aWorkflow } from './workflows.spec-support.js';

const BUDGET_BYTES = 4 * 2 ** 20;
const LARGE = aSpec({
  task: { kind: 'exec', command: 'true', args: ['x'.repeat(20_000)], env: {}, cwd: '', stdin: '', user: '' },
}) as InnerSpec;
const LARGER_TASK = { ...LARGE.task, args: ['x'.repeat(100_000)] };
const WORK = aStep('work', {}, { job: LARGE });

let driver: NestingDriver;

beforeEach(() => {
  driver = new NestingDriver();
  driver.command({ type: 'setBacklogBudget', budgetBytes: BUDGET_BYTES });
});

function itemsOf(count: number): string[] {
  return Array.from({ length: count }, (_, index) => String(index));
}

/** Returns a step that may run all of its items at once. */
function fanOut(count: number, inner: Step): Step {
  return aNestedStep('each', [inner], { items: itemsOf(count), job: anArray(0, count) });
}

function usedShare(): number {
  return driver.machine.backlog().usedBytes / BUDGET_BYTES;
}

it.each<[string, Step, number]>([
  ['items that are workflows', fanOut(32, WORK), 32],
  ['two levels of such items', fanOut(4, fanOut(6, WORK)), 24],
  ['the items of a plain step', { ...WORK, items: itemsOf(32), job: { ...LARGE, task: LARGER_TASK } }, 32],
  ['the items of inner steps', fanOut(3, { ...WORK, items: itemsOf(32) }), 96],
])('%s leave most of the backlog to other work, and all of them run', (_what, step, commands) => {
  const jobId = driver.submitOne(aWorkflow(step));
  expect(driver.readyNames().length).toBeGreaterThan(1);
  let ran = 0;
  for (let [name] = driver.readyNames(); name !== undefined; [name] = driver.readyNames()) {
    expect(usedShare()).toBeLessThan(0.45);
    driver.runStep(name);
    ran += 1;
  }
  expect([driver.job(jobId).state, ran]).toEqual(['succeeded', commands]);
});

it('a second run fans out beside the first, and further runs start only one item each once half of the room is taken', () => {
  const liveItems = Array.from({ length: 5 }, () => {
    const jobId = driver.submitOne(aWorkflow(fanOut(40, WORK)));
    return driver.states(driver.part(jobId, 0)).match(/ready|running(?!:)/g)?.length;
  });
  expect(liveItems[1]).toBeGreaterThan(1);
  expect(liveItems.at(-1)).toBe(1);
  expect(usedShare()).toBeLessThan(0.8);
});
