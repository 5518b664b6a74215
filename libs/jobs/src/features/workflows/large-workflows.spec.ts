import { LONG_LIST_ITEMS } from '../../record-declarations/records.js';
import { WORKFLOW_CORRECTIONS_LEVEL } from '../../model/records/feature-levels.js';
import { aSpec } from '../../testing/machine.spec-support.js';
import { AUDIT_ROWS } from '../../model/tables/audit-table.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { SCHEDULE_ROWS } from '../../model/tables/schedules/schedule-entry.js';
import { ChildStates } from '../../model/records/workflows/child-states.js';
import { MAX_STEPS_PER_ENTRY } from './create-children.js';
import { aStep, aWorkflow, WorkflowDriver } from './workflows.spec-support.js';

const PREVIOUS_LEVEL = WORKFLOW_CORRECTIONS_LEVEL - 1;
const STEPS = MAX_STEPS_PER_ENTRY + 5;

const manySteps = (count: number, needs = {}) => Array.from({ length: count }, (_, at) => aStep(`s${at}`, needs));

function readySteps(driver: WorkflowDriver, jobId: JobId): number {
  const { parts } = driver.job(jobId);
  return new ChildStates(parts?.size ?? 0, parts?.states).counts.ready;
}

function setSchedule(driver: WorkflowDriver, scheduleId: string, job: Partial<JobSpec>): void {
  const rules = { timing: 'every 1h', overlap: 'skip', catchUp: 'latest', catchUpWindowMs: 0, jitterMs: 0 } as const;
  const command = { type: 'setSchedule', scheduleId, paused: false, spec: { ...rules, job: aSpec(job) } } as const;
  driver.apply(driver.envelope(command, { caller: { address: 'here', tokenId: '', trusted: true } }));
}

/** The number of rows in each checkpoint record of one kind. */
function rowCounts(driver: WorkflowDriver, { letter }: { readonly letter: string }): unknown[] {
  const records = [...driver.machine.records()].filter(({ key }) => key.startsWith(letter));
  return records.map(({ value }) => (value as readonly unknown[])[0]);
}

describe.each<[string, (driver: WorkflowDriver) => JobId]>([
  ['a submission', (driver) => driver.submitOne(aWorkflow(...manySteps(STEPS)))],
  [
    'the end of the step that they need',
    (driver) => {
      const jobId = driver.submitOne(aWorkflow(aStep('first'), ...manySteps(STEPS, { first: 'succeeded' })));
      driver.run(jobId, 0);
      return jobId;
    },
  ],
  [
    "a schedule's firing",
    (driver) => {
      setSchedule(driver, 'wide', aWorkflow(...manySteps(STEPS)));
      return (driver.command({ type: 'triggerSchedule', scheduleId: 'wide' }) as { readonly jobId: JobId }).jobId;
    },
  ],
])('very many steps that become due with %s', (_cause, start) => {
  it('get their jobs over several entries', () => {
    const driver = new WorkflowDriver();
    const jobId = start(driver);
    expect(readySteps(driver, jobId)).toBe(MAX_STEPS_PER_ENTRY);
    driver.pass(1);
    expect(readySteps(driver, jobId)).toBe(STEPS);
  });

  it('get their jobs in one entry at level 9', () => {
    const driver = new WorkflowDriver({}, PREVIOUS_LEVEL);
    expect(readySteps(driver, start(driver))).toBe(STEPS);
  });
});

it('a workflow that is cancelled before all due steps have jobs creates no more', () => {
  const driver = new WorkflowDriver();
  const jobId = driver.submitOne(aWorkflow(...manySteps(STEPS)));
  driver.command({ type: 'cancelJob', jobId, reason: '' });
  driver.pass(1);
  expect(driver.states(jobId)).toBe(`cancelled: ${new Array(STEPS).fill('cancelled').join(' ')}`);
});

it.each([
  [WORKFLOW_CORRECTIONS_LEVEL, [1, 1, 1]],
  [PREVIOUS_LEVEL, [3]],
])('at level %d, a small schedule and two large ones take checkpoint records of %j rows', (level, expected) => {
  const driver = new WorkflowDriver({}, level);
  setSchedule(driver, 'small', {});
  setSchedule(driver, 'grown', {});
  setSchedule(driver, 'grown', aWorkflow(...manySteps(LONG_LIST_ITEMS)));
  setSchedule(driver, 'large', aWorkflow(...manySteps(LONG_LIST_ITEMS + 1)));
  driver.pass(1);
  expect(rowCounts(driver, SCHEDULE_ROWS)).toEqual(expected);
});

it('the audit record of a replaced large schedule takes a checkpoint record of its own', () => {
  const driver = new WorkflowDriver();
  setSchedule(driver, 'large', aWorkflow(...manySteps(LONG_LIST_ITEMS)));
  setSchedule(driver, 'large', {});
  setSchedule(driver, 'small', {});
  driver.pass(1);
  expect(rowCounts(driver, AUDIT_ROWS)).toEqual([1, 1, 1]);
});
