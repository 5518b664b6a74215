import { aSpec, aWorker, Driver } from '../../../testing/machine.spec-support.js';
import { PLACEMENT_POLICIES, placementOf } from './placement.js';

describe('placement of a job', () => {
  it.each(PLACEMENT_POLICIES)('%s is kept with its options, for the planner', (placement) => {
    const driver = new Driver();
    const placementOptions = { choices: 2 };
    const jobId = driver.submitOne({ placement, placementOptions });
    expect(driver.job(jobId).spec).toMatchObject({ placement, placementOptions });
    const [readyClass] = driver.machine.readyClasses();
    expect([...(readyClass?.jobs() ?? [])]).toEqual([
      { jobId, revision: 1, priority: 0, placement, placementKey: '', placementOptions },
    ]);
  });

  it('differs between an explicit policy and the same policy by default', () => {
    const own = new Driver();
    const byDefault = new Driver();
    expect(own.job(own.submitOne({ ownPlacement: true })).spec.ownPlacement).toBe(true);
    expect(byDefault.job(byDefault.submitOne()).spec.ownPlacement).toBeUndefined();
    expect(own.machine.stateHash()).not.toBe(byDefault.machine.stateHash());
  });

  it('is the policy of the job, else that of its queue, else leastLoaded', () => {
    const queue = { policy: 'spread', options: { spreadLabel: 'zone' } } as const;
    expect(placementOf({ placement: 'leastLoaded' })).toEqual({ policy: 'leastLoaded' });
    expect(placementOf({ placement: 'leastLoaded' }, queue)).toEqual(queue);
    expect(placementOf({ placement: 'leastLoaded', ownPlacement: true }, queue)).toEqual({ policy: 'leastLoaded' });
    const own = { placement: 'powerOfChoices', placementOptions: { choices: 3 } } as const;
    expect(placementOf(own, queue)).toEqual({ policy: 'powerOfChoices', options: { choices: 3 } });
  });
});

describe('active attempts of a queue', () => {
  it('are counted by worker from assignment to end', () => {
    const driver = new Driver();
    for (const workerId of ['w1', 'w2']) driver.open(aWorker(workerId, { capacity: 9 }));
    const jobIds = driver.submit(aSpec({ queue: 'q' }), aSpec({ queue: 'q' }), aSpec({ queue: 'q' }), aSpec());
    const refs = jobIds.map((jobId, at) => driver.assign(jobId, at === 1 ? 'w2' : 'w1'));
    expect(new Map(driver.machine.activeInQueue('q'))).toEqual(new Map([['w1', 2], ['w2', 1]])); // oxfmt-ignore
    expect(new Map(driver.machine.activeInQueue('default'))).toEqual(new Map([['w1', 1]]));
    driver.command({ type: 'loseAttempts', attempts: [refs[0], refs[1]].flatMap((it) => it ?? []), reason: '' });
    expect(new Map(driver.machine.activeInQueue('q'))).toEqual(new Map([['w1', 1]]));
    expect(driver.machine.activeInQueue('nobody').size).toBe(0);
    driver.machine.checkInvariants();
  });
});
