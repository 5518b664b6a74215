import { checkpointOf, recordsOf } from '../../testing/checkpoint-replicas.spec-support.js';
import type { SubmitJobs } from '../../model/commands/commands.js';
import type { JobId } from '../../model/records/jobs/job.js';
import { anEnd, aScheduleSpec, aSpec, aWorker, Driver, refused } from '../../testing/machine.spec-support.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';

const SOURCE = { submitter: 'anna@web1', file: '/srv/jobs.yaml' };
const submission = (changes: Partial<SubmitJobs> = {}): SubmitJobs => {
  return { type: 'submitJobs', specs: [aSpec()], idempotencyKey: '', source: SOURCE, ...changes };
};

function submitted(driver: Driver, changes: Partial<SubmitJobs> = {}): JobId {
  const reply = driver.command(submission(changes));
  if (reply.type !== 'jobsSubmitted') throw new Error(JSON.stringify(reply));
  return reply.jobIds[0] as JobId;
}

describe('where a job comes from', () => {
  it('is accepted from feature level 7 on: an older member could not read it', () => {
    const driver = new Driver();
    driver.raiseLevel(6);
    expect(driver.command(submission())).toEqual(refused({ code: 'featureLevelTooLow', needed: 7, level: 6 }));
  });

  it('stays with the job: in its record, its first event, a checkpoint, and when it has left', () => {
    const driver = new Driver();
    driver.raiseLevel();
    driver.open(aWorker('w1'));
    const events = driver.eventsOf(() => submitted(driver));
    expect(events).toEqual([
      { type: 'jobSubmitted', jobId: events[0] && 'jobId' in events[0] && events[0].jobId, source: SOURCE },
    ]);
    const jobId = submitted(driver);
    const { machine } = driver;
    const restored = restoreJobsStateMachine(
      {},
      machine.appliedSlot,
      recordsOf(checkpointOf(machine.records())),
      machine.stateHash(),
    );
    restored.checkInvariants();
    expect([machine.job(jobId)?.source, restored.job(jobId)?.source]).toEqual([SOURCE, SOURCE]);
    driver.finish('w1', driver.assign(jobId, 'w1'));
    expect(driver.retired.map(({ source }) => source)).toEqual([SOURCE]);
  });

  it('is that of the job whose failure it follows', () => {
    const driver = new Driver();
    driver.raiseLevel();
    driver.open(aWorker('w1'));
    const jobId = submitted(driver, { specs: [aSpec({ onFailure: aSpec() })] });
    driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed'));
    const [follower] = driver.machine.listJobs({ states: ['ready'], queue: '' }, undefined, 10);
    expect([follower?.source, follower?.principal]).toEqual([SOURCE, 'alice']);
  });

  it('is that of the schedule that submits it, as it was defined last', () => {
    const driver = new Driver();
    const set = {
      type: 'setSchedule',
      scheduleId: 'backup',
      spec: aScheduleSpec(),
      paused: false,
      source: SOURCE,
    } as const;
    expect(driver.command(set)).toMatchObject({ refusal: { code: 'featureLevelTooLow' } });
    driver.raiseLevel();
    const fired = () => {
      driver.command({ type: 'triggerSchedule', scheduleId: 'backup', overlap: 'allowAll' });
      return driver.machine.listJobs({ states: [], queue: '' }, undefined, 1)[0]?.source;
    };
    driver.command(set);
    const other = { submitter: 'ben@web2', file: '' };
    const sources = [fired()];
    // Setting an identical schedule definition is a no-op, so the recorded submitter and file (`source`) stay the same.
    driver.command({ ...set, source: other });
    sources.push(fired());
    driver.command({ ...set, spec: aScheduleSpec({ jitterMs: 1 }), source: other });
    sources.push(fired());
    expect(sources).toEqual([SOURCE, SOURCE, other]);
    expect(driver.machine.schedule('backup')?.source).toEqual(other);
  });

  it('is no part of what a repeated submission must have in common with the first', () => {
    const driver = new Driver();
    driver.raiseLevel();
    const first = submitted(driver, { idempotencyKey: 'deploy' });
    const again = submitted(driver, { idempotencyKey: 'deploy', source: { submitter: 'ben@web2', file: '' } });
    expect(again).toBe(first);
    expect(driver.job(first).source).toEqual(SOURCE);
  });
});
