import { HashLanes } from '../../record-declarations/hash-lanes.js';
import {
  asRows,
  CheckpointedReplica,
  checkpointOf,
  recordsOf,
  viewOf,
} from '../../testing/checkpoint-replicas.spec-support.js';
import type { JobId, JobSpec } from '../records/jobs/job.js';
import { anHttpTask, aSpec, aWorker, Driver, DriverWithoutCheckpoints } from '../../testing/machine.spec-support.js';
import type { JobFilter } from '../records/jobs/job-filter.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import type { CheckedJobsStateMachine } from '../../state-machine/state-machine.js';

/** Enough jobs to fill two checkpoint pages of 32 jobs, and part of a third page. */
const JOBS = 70;

function orderSpec(at: number, changes: Partial<JobSpec> = {}): JobSpec {
  const args = ['--order', `order-${at} "ü" \ud800`];
  const task = { kind: 'exec', command: '/bin/order', args, env: {}, cwd: '', stdin: '', user: '' } as const;
  return aSpec({ task, labels: { order: `order-${at}` }, ...changes });
}

/**
 * Returns the spec of the test job with index `at`. The specs of consecutive jobs differ in as many fields as possible.
 */
function mixedSpec(at: number): JobSpec {
  const tasks = [
    orderSpec(at).task,
    { kind: 'handler', handler: `mail${at % 2}`, payload: 'cA==', secretPayload: true } as const,
    anHttpTask({ url: `https://example.org/${at}` }),
  ];
  return orderSpec(at, {
    task: tasks[at % 3] as JobSpec['task'],
    queue: at % 4 === 0 ? 'urgent' : 'default',
    ...(at % 5 === 0 ? { priority: at + 1, delayMs: 1_000 + at } : {}),
    ...(at % 7 === 0 ? { limitKey: `key-${at}`, workerLabels: { zone: 'a' }, onFailure: orderSpec(-at) } : {}),
  });
}

function checkpointed(specOf: (at: number) => JobSpec): { driver: Driver; specs: JobSpec[]; ids: readonly JobId[] } {
  const driver = new Driver();
  driver.raiseLevel();
  const specs = Array.from({ length: JOBS }, (_, at) => specOf(at));
  const ids = driver.submit(...specs);
  return { driver, specs, ids };
}

function restored(machine: CheckedJobsStateMachine): CheckedJobsStateMachine {
  return restoreJobsStateMachine(
    {},
    machine.appliedSlot,
    recordsOf(checkpointOf(machine.records())),
    machine.stateHash(),
  );
}

function pageSizes({ machine }: Driver): number[] {
  const pages = asRows(machine.records()).filter(({ key }) => key.startsWith('j/'));
  return pages.map(({ value }) => (value as [size: number])[0]);
}

function payloadSpec(payload: string): JobSpec {
  return aSpec({ task: { kind: 'handler', handler: 'mail', payload } });
}

function base64Of(length: number): string {
  return Buffer.alloc(length, `\0${length}ü`).toString('base64');
}

describe('packed jobs', () => {
  test.each<[string, (at: number) => JobSpec]>([
    ['commands', orderSpec],
    ['all kinds', mixedSpec],
    ['payloads of any length', (at) => payloadSpec(base64Of(at))],
    ['runs of equal payloads', (at) => payloadSpec(base64Of(Math.floor(at / 5) % 3))],
    ['request bodies', (at) => aSpec({ task: anHttpTask({ body: base64Of(at) }) })],
    ['payloads that are not canonical base64', (at) => payloadSpec(['cB==', 'cA', 'cA==', 'ü'][at % 4] as string)],
  ])('are read as they were submitted, also after a restart: %s', (_, specOf) => {
    const { driver, specs, ids } = checkpointed((at) => specOf(at));
    for (const machine of [driver.machine, restored(driver.machine)]) {
      expect(ids.map((id) => machine.job(id)?.spec)).toEqual(specs);
      expect(viewOf(machine)).toBe(viewOf(driver.replayed()));
      machine.checkInvariants();
    }
  });

  test('no longer refer to the submitted objects', () => {
    const { driver, specs, ids } = checkpointed(mixedSpec);
    const kept = (machine: CheckedJobsStateMachine) => ids.filter((id, at) => machine.job(id)?.spec === specs[at]);
    expect(kept(driver.replayed())).toEqual(ids);
    expect(kept(driver.machine)).toEqual([]);
  });

  test('are packed again by the entry that changes them, without a checkpoint', () => {
    const driver = new DriverWithoutCheckpoints();
    driver.raiseLevel();
    const jobId = driver.submitOne({ ...payloadSpec(base64Of(9)), delayMs: 10 });
    // Each read of a packed job decodes its payload into a new spec.
    const isPacked = () => driver.job(jobId).spec !== driver.job(jobId).spec;
    expect(isPacked()).toBe(false);
    driver.machine.prepareChanges(Infinity);
    driver.nowMs += 10;
    driver.command({ type: 'advanceTime' });
    expect([driver.job(jobId).state, isPacked()]).toEqual(['ready', true]);
  });

  test('share a page once their neighbours have left', () => {
    const driver = new DriverWithoutCheckpoints();
    driver.raiseLevel();
    const replica = new CheckpointedReplica(driver.machine);
    const ids = driver.submit(...Array.from({ length: 129 }, (_, at) => payloadSpec(base64Of(at))));
    driver.machine.prepareChanges(Infinity);
    replica.flush();
    expect(pageSizes(driver)).toEqual([32, 32, 32, 32, 1]);

    const cancelled = ids.filter((_, at) => at % 16 !== 0);
    driver.apply(...cancelled.map((jobId) => driver.envelope({ type: 'cancelJob', jobId, reason: '' })));
    driver.machine.prepareChanges(Infinity);
    replica.flush();
    expect(pageSizes(driver)).toEqual([8, 1]);
    expect(viewOf(replica.restored({}, (records) => records).machine)).toBe(viewOf(driver.replayed()));
  });

  test('stay in a record that was taken before they left', () => {
    const { driver, ids } = checkpointed(mixedSpec);
    const records = [...driver.machine.records()];
    const expected = checkpointOf(driver.machine.records());
    driver.apply(...ids.map((jobId) => driver.envelope({ type: 'cancelJob', jobId, reason: '' })));
    driver.submit(orderSpec(1), orderSpec(2));
    expect(checkpointOf(records)).toEqual(expected);
  });

  test('keep their unique keys apart when the hashes of the keys collide', () => {
    const keyByHash = new Map<number, string>();
    const hashOf = (key: string): number => new HashLanes().begin(0).text('default').text(key).finish().a;
    let key = 'key-0';
    while (!keyByHash.has(hashOf(key))) {
      keyByHash.set(hashOf(key), key);
      key = `key-${keyByHash.size}`;
    }
    const specs = [key, keyByHash.get(hashOf(key)) as string].map((uniqueKey) => aSpec({ uniqueKey }));
    const driver = new Driver();
    driver.raiseLevel();
    const ids = specs.flatMap((spec) => driver.submit(spec));
    expect(new Set(ids).size).toBe(2);
    expect(driver.submit(...specs)).toEqual(ids);
  });

  test('cost more of the scan budget of an incremental search', () => {
    const { driver, ids } = checkpointed((at) => orderSpec(at));
    const filter = { states: [], queue: '', labels: { order: 'order-1' } };
    expect(driver.replayed().findJobs(filter, undefined, 10, 150).next).toBeUndefined();
    const { jobs, next } = driver.machine.findJobs(filter, undefined, 10, 150);
    expect({ jobs, next }).toEqual({ jobs: [], next: ids[63] });
    expect(driver.machine.findJobs(filter, next, 10, Infinity).jobs).toMatchObject([{ jobId: ids[1] }]);
  });

  test('are found by label, text and queue', () => {
    const { driver, ids } = checkpointed(mixedSpec);
    const found = (filter: Partial<JobFilter>): JobId[] =>
      driver.machine.listJobs({ states: [], queue: '', ...filter }, undefined, JOBS).map(({ jobId }) => jobId);
    expect(found({ labels: { order: 'order-40' } })).toEqual([ids[40]]);
    expect(found({ labels: { order: 'order-4' }, queue: 'urgent' })).toEqual([ids[4]]);
    expect(found({ labels: { order: 'order-5' }, queue: 'urgent' })).toEqual([]);
    expect(found({ labels: { other: 'order-5' } })).toEqual([]);
    expect(found({ text: '--order order-33 "ü"' })).toEqual([ids[33]]);
  });

  test('go through a change, a cancellation and a run as those that never were packed', () => {
    const { driver, specs, ids } = checkpointed((at) => orderSpec(at));
    const [changed = '', cancelled = '', ...others] = ids;
    driver.open(aWorker('w1'));
    driver.command({ type: 'changeJob', jobId: changed, ifRevision: undefined, priority: 7, queue: 'urgent' });
    driver.command({ type: 'cancelJob', jobId: cancelled, reason: '' });
    for (const jobId of others.slice(0, 28)) {
      const attempt = driver.assign(jobId, 'w1');
      driver.finish('w1', attempt);
    }
    expect(driver.job(changed).spec).toStrictEqual({ ...specs[0], priority: 7, queue: 'urgent' });
    expect(ids.slice(1).map((id) => driver.job(id).spec)).toStrictEqual(specs.slice(1));
    expect(viewOf(driver.machine)).toBe(viewOf(driver.replayed()));
  });
});
