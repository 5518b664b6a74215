import type { JobSpec } from '../model/records/jobs/job.js';
import { anArray, aStep, aWorkflow } from '../features/workflows/workflows.spec-support.js';
import { restoreJobsStateMachine } from '../state-machine/state-machine.js';
import { encoded, recordsOf } from '../testing/checkpoint-replicas.spec-support.js';
import { anEnd, aScheduleSpec, aSpec, aWorker, DriverWithoutCheckpoints } from '../testing/machine.spec-support.js';
import { MAX_PAGE_BYTES } from '../model/rows/page-records.js';

/** Keeps a checkpoint of its state machine. */
class CheckpointDriver extends DriverWithoutCheckpoints {
  private readonly checkpoint = new Map<string, string>();

  constructor(private readonly prepares: boolean) {
    super();
    this.raiseLevel();
  }

  /** Updates the checkpoint, checks that it restores, and returns the sizes of the pages of one kind. */
  pageSizes(letter: string): number[] {
    const { machine, checkpoint } = this;
    if (this.prepares) machine.prepareChanges(Infinity);
    for (const { key, value } of machine.takeChanges()) {
      if (value === undefined) checkpoint.delete(key);
      else checkpoint.set(key, encoded(value));
    }
    restoreJobsStateMachine({}, machine.appliedSlot, recordsOf(checkpoint), machine.stateHash()).checkInvariants();
    return [...checkpoint].filter(([key]) => key.startsWith(`${letter}/`)).map(([, { length }]) => length);
  }
}

function withScript(name: string | number, bytes: number, changes: Partial<JobSpec> = {}): JobSpec {
  return aSpec({ task: { ...aSpec().task, script: String(name).padEnd(bytes, 'x') } as JobSpec['task'], ...changes });
}

const times = <Item>(count: number, create: (at: number) => Item): Item[] =>
  Array.from({ length: count }, (_, at) => create(at));

describe.each([
  ['prepared in advance', true],
  ['taken at once', false],
])('the pages of a checkpoint that is %s', (_, prepares) => {
  it('hold fewer jobs if those are large, and are not merged again', () => {
    const driver = new CheckpointDriver(prepares);
    const jobIds = driver.submit(...times(8, (at) => withScript(at, 300_000)));
    expect(Math.max(...driver.pageSizes('j'))).toBeLessThan(MAX_PAGE_BYTES);
    for (const jobId of jobIds) {
      driver.command({ type: 'changeJob', jobId, ifRevision: undefined, priority: 1, queue: undefined });
    }
    expect(Math.max(...driver.pageSizes('j'))).toBeLessThan(MAX_PAGE_BYTES);
  });

  it('are split when their jobs grow by attempts', () => {
    const driver = new CheckpointDriver(prepares);
    driver.open(aWorker('w1'));
    const retry = { maxAttempts: 9, backoff: 'fixed', initialMs: 0, maxMs: 0, jitterPercent: 0 } as const;
    const spec = aSpec({ retry: { ...retry, notRetriedExitCodes: [], notRetriedErrors: [] } });
    const jobIds = driver.submit(...times(16, () => spec));
    expect(driver.pageSizes('j')).toHaveLength(1);
    for (const jobId of jobIds) {
      driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed', { result: jobId.padEnd(87_000, 'A') }));
    }
    expect(Math.max(...driver.pageSizes('j'))).toBeLessThan(MAX_PAGE_BYTES);
  });

  it('store the large task that the tasks of an array share only once', () => {
    const driver = new CheckpointDriver(prepares);
    driver.submit(withScript('shared', 100_000, anArray(20)));
    expect(driver.pageSizes('j')).toHaveLength(2);
  });

  it('give a workflow a page of its own after it has replaced a unique job', () => {
    const driver = new CheckpointDriver(prepares);
    const unique = (at: number) => ({ uniqueKey: `key-${at}`, delayMs: 60_000, onDuplicate: 'replace' }) as const;
    driver.submit(...times(3, (at) => aSpec(unique(at))));
    expect(driver.pageSizes('j')).toHaveLength(1);
    driver.submit(...times(3, (at) => aSpec({ ...unique(at), ...aWorkflow(aStep('only')) })));
    expect(driver.pageSizes('j')).toHaveLength(3);
  });

  it('give each large schedule a page of its own', () => {
    const driver = new CheckpointDriver(prepares);
    for (const [at, bytes] of [10, 500_000, 10, 500_000].entries()) {
      const spec = aScheduleSpec({ job: withScript(at, bytes) });
      driver.command({ type: 'setSchedule', scheduleId: `schedule-${at}`, spec, paused: false });
    }
    expect(driver.pageSizes('t').map((bytes) => Math.round(bytes / 500_000))).toEqual([0, 1, 1]);
  });
});

describe('a large job', () => {
  it('counts as many changes, so that a checkpoint is written before it has grown large', () => {
    const driver = new CheckpointDriver(true);
    driver.submit(withScript('large', 400_000));
    expect(driver.machine.changedCount).toBeGreaterThan(90);
  });
});
