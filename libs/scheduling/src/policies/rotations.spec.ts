import { CHILD_JOBS_LABEL } from '@synod/jobs';
import type { InnerSpec, JobRecord, JobSpec } from '@synod/jobs';
import { Scene } from '../explain/scene.spec-support.js';
import type { PlacedJob } from '../plan-round.js';
import { Planner } from '../planner.js';
import { aSpec, everyone } from '../planner.spec-support.js';
import { Rotations } from './rotations.js';

/** A cluster with an idle worker for each letter of `workerIds`. */
class IdleWorkers extends Scene {
  private readonly planner = new Planner();
  /** The workers that have run the jobs of each step, or else schedule, or else queue. */
  readonly places: Record<string, string> = {};

  constructor(workerIds: string) {
    super(false);
    for (const workerId of workerIds) this.open(workerId, { capacity: 8, labels: { [CHILD_JOBS_LABEL]: '' } });
  }

  addSchedule(scheduleId: string, job: Partial<JobSpec>): void {
    const timing = { timing: 'every second', catchUp: 'latest', catchUpWindowMs: 0, jitterMs: 0 } as const;
    const spec = { ...timing, job: aSpec(job), overlap: 'allowAll' } as const;
    this.command({ type: 'setSchedule', scheduleId, spec, paused: false });
  }

  /** Fires the schedules together, and runs their jobs. */
  fire(...scheduleIds: string[]): void {
    for (const scheduleId of scheduleIds) this.command({ type: 'triggerSchedule', scheduleId });
    this.runAll();
  }

  runAll(): void {
    while (this.machine.readyCount() > 0) {
      const plan = this.planner.plan(this.machine, everyone, 100);
      expect([plan.length > 0, this.assign(plan)]).toEqual([true, 0]);
      this.planner.settled(plan);
      for (const { jobId, workerId } of plan) {
        const { part, firing, spec } = this.job(jobId) as JobRecord;
        const name = part?.step ?? firing?.scheduleId ?? spec.queue;
        this.places[name] = (this.places[name] ?? '') + workerId;
      }
      for (const { workerId } of this.machine.workers()) this.finishAll(workerId);
    }
  }
}

describe.each(['roundRobin', 'weightedRoundRobin'] as const)('with %s', (placement) => {
  it.each([
    ['one queue', ['default', 'default', 'default']],
    ['their own queues', ['a', 'b', 'c']],
  ])('schedules that fire together in %s each take turns, on different workers', (_, queues) => {
    const cluster = new IdleWorkers('ABC');
    for (const [index, queue] of queues.entries()) cluster.addSchedule(`s${index}`, { placement, queue });
    for (let run = 0; run < 4; run += 1) cluster.fire('s0', 's1', 's2');
    expect(cluster.places).toEqual({ s0: 'ABCA', s1: 'BCAB', s2: 'CABC' });
  });

  it("a schedule takes turns whatever its queue's other jobs do", () => {
    const cluster = new IdleWorkers('AB');
    cluster.setQueue({ placement: { policy: placement } });
    cluster.addSchedule('nightly', {});
    for (let run = 0; run < 4; run += 1) {
      cluster.fire('nightly');
      cluster.submit(1);
      cluster.runAll();
    }
    expect(cluster.places).toEqual({ nightly: 'ABAB', default: 'BABA' });
  });

  it("each step of a schedule's workflow takes turns", () => {
    const cluster = new IdleWorkers('AB');
    const job = aSpec({ placement }) as InnerSpec;
    const steps = [
      { name: 'extract', needs: {}, job },
      { name: 'load', needs: { extract: 'succeeded' } as const, job },
    ];
    cluster.addSchedule('nightly', { task: { kind: 'workflow', steps } });
    for (let run = 0; run < 4; run += 1) cluster.fire('nightly');
    expect(cluster.places).toEqual({ extract: 'ABAB', load: 'BABA' });
  });

  it('the jobs of each queue take turns', () => {
    const cluster = new IdleWorkers('AB');
    for (const queue of 'abababab') cluster.submit(1, { placement, queue });
    cluster.runAll();
    expect(cluster.places).toEqual({ a: 'ABAB', b: 'BABA' });
  });

  it('a worker that joins gets turns in every schedule', () => {
    const cluster = new IdleWorkers('AC');
    for (const scheduleId of ['s0', 's1']) cluster.addSchedule(scheduleId, { placement });
    for (let run = 0; run < 2; run += 1) cluster.fire('s0', 's1');
    cluster.open('B', { capacity: 8 });
    for (let run = 0; run < 3; run += 1) cluster.fire('s0', 's1');
    expect(Object.values(cluster.places).map((places) => [...places.slice(2)].sort().join(''))).toEqual(['ABC', 'ABC']);
  });
});

it('the rotation that was used longest ago is forgotten, and then continues the latest one', () => {
  const inQueue = (queue: string): PlacedJob => ({
    jobId: 'j1',
    revision: 1,
    queue,
    placementKey: '',
    scheduledBy: undefined,
  });
  const rotations = new Rotations(0);
  for (const [position, queue] of [...'abac'].entries()) rotations.advance(inQueue(queue), position, 2);
  expect([...'abc'].map((queue) => rotations.positionOf(inQueue(queue)))).toEqual([2, 3, 3]);
});
