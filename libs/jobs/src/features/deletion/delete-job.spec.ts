import type { Command } from '../../model/commands/commands.js';
import { deletedJobOf } from '../../model/records/jobs/deletion.js';
import type { DeleteJob } from '../../model/records/jobs/deletion.js';
import type { InnerSpec, JobId, JobRecord, JobSpec } from '../../model/records/jobs/job.js';
import type { JobsOptions } from '../../model/records/options.js';
import { queuesOfSpec } from '../../model/records/workflows/step-graph.js';
import { anEnd, aScheduleSpec, aSpec, refused, reported } from '../../testing/machine.spec-support.js';
import { asRows } from '../../testing/checkpoint-replicas.spec-support.js';
import { aNestedStep } from '../workflows/nested.spec-support.js';
import { anArray, aStep, aWorkflow, WorkflowDriver } from '../workflows/workflows.spec-support.js';

const DELETED = { type: 'jobDeleted' };
const SECRET = 'c2VjcmV0';

/** Returns the command that deletes a job, without the parts that a coordinator looks up in other records. */
function deletionOf(job: JobRecord): DeleteJob {
  const { revision, spec, part, firing } = job;
  return {
    type: 'deleteJob',
    ...deletedJobOf(job),
    revision,
    queues: queuesOfSpec(spec),
    ancestorIds: part === undefined ? [] : [part.parent],
    related: [],
    ...(firing && { scheduleId: firing.scheduleId }),
  };
}

class DeletionDriver extends WorkflowDriver {
  delete(jobId: JobId) {
    return this.command(deletionOf(this.job(jobId)));
  }

  fail(spec: Partial<JobSpec> = {}): JobId {
    const jobId = this.submitOne(spec);
    this.finish('w1', this.assign(jobId, 'w1'), anEnd('failed', { stdoutTail: SECRET }));
    return jobId;
  }

  /** Submits and cancels a job, which then leaves the state. */
  cancelled(): JobId {
    const jobId = this.submitOne();
    this.command({ type: 'cancelJob', jobId, reason: '' });
    return jobId;
  }

  forgetAll(): void {
    this.command({ type: 'forgetDeletions', throughOrder: this.machine.deletions.lastOrder });
  }

  stateText(): string {
    return JSON.stringify(asRows(this.machine.records()));
  }
}

const start = (options: Partial<JobsOptions> = {}) => new DeletionDriver(options);

describe('a deletion', () => {
  it('takes a dead letter out of the state, and not into the history', () => {
    const driver = start();
    const jobId = driver.fail({ labels: { customer: SECRET } });
    expect(driver.stateText()).toContain(SECRET);
    expect(driver.delete(jobId)).toEqual(DELETED);
    expect(driver.stateText()).not.toContain(SECRET);
    expect(driver.retired).toEqual([]);
    expect(driver.machine.deletions.has(jobId)).toBe(true);
  });

  it('covers a job in the history, once', () => {
    const driver = start();
    const jobId = driver.complete('w1');
    expect([driver.delete(jobId), driver.delete(jobId)]).toEqual([DELETED, refused({ code: 'jobUnknown', jobId })]);
  });

  it('is refused for an unfinished job, and for a finished child of one', () => {
    const driver = start();
    const parent = driver.submitOne(aWorkflow(aStep('a'), aStep('b')));
    const child = driver.part(parent, 0);
    driver.run(parent, 0);
    for (const jobId of [parent, child])
      expect(driver.delete(jobId)).toEqual(
        refused({ code: 'jobUnfinished', jobId, unfinishedId: parent, state: 'running' }),
      );
  });

  it('takes the children along, both from the state and from the history', () => {
    const driver = start();
    const parent = driver.submitOne(anArray(2, 0, 1));
    const settled = driver.part(parent, 0);
    const once = driver.part(parent, 1);
    driver.run(parent, 0);
    driver.assign(once, 'w1');
    driver.command({ type: 'closeWorker', workerId: 'w1', incarnation: 1, cause: 'left' });
    driver.command({ type: 'cancelJob', jobId: parent, reason: '' });
    const children = [driver.job(settled), driver.job(once)];
    expect(driver.machine.job(once)).toBeDefined();
    expect(driver.delete(parent)).toEqual(DELETED);
    expect(driver.machine.job(once)).toBeUndefined();
    expect(children.map((child) => driver.machine.deletions.covers(child))).toEqual([true, true]);
  });

  it('leaves the idempotency key, so that the job is not submitted again', () => {
    const driver = start();
    const submit: Command = { type: 'submitJobs', specs: [aSpec()], idempotencyKey: 'order-1' };
    const { jobIds } = driver.command(submit) as { jobIds: readonly JobId[] };
    const [jobId = ''] = jobIds;
    driver.command({ type: 'cancelJob', jobId, reason: '' });
    driver.delete(jobId);
    driver.forgetAll();
    expect(driver.command(submit)).toMatchObject({ jobIds, replayed: true });
  });

  it('frees the place of a kept run', () => {
    const driver = start();
    driver.command({ type: 'setSchedule', scheduleId: 's', spec: aScheduleSpec(), paused: false });
    const { jobId } = driver.command({ type: 'triggerSchedule', scheduleId: 's' }) as { jobId: JobId };
    driver.command({ type: 'cancelJob', jobId, reason: '' });
    driver.delete(jobId);
    expect(driver.machine.keptRuns.ids('s')).toEqual([]);
  });

  it("removes the job's output from alerts, which are still sent", () => {
    const driver = start();
    const notification = { to: ['mailto:a'], on: ['failed'], queue: '', schedule: '', labels: {} } as const;
    driver.command({ type: 'setNotification', name: 'ops', notification, keepsKey: true });
    driver.delete(driver.fail());
    expect(driver.machine.notifications.outbox()).toHaveLength(1);
    expect(driver.stateText()).not.toContain(SECRET);
  });

  it('of a nested step covers the jobs at every depth inside it, and no others', () => {
    const driver = start();
    const each = (name: string) => aNestedStep(name, [aStep('load', {}, { items: ['x'] })], { items: ['a'] });
    const jobId = driver.submitOne(aWorkflow(each('deleted'), each('kept')));
    const steps = [0, 1].map((index) => driver.part(jobId, index));
    const innermost = steps.map((stepId) => driver.part(driver.part(driver.part(stepId, 0), 0), 0));
    driver.command({ type: 'cancelJob', jobId, reason: '' });
    const covered = () => innermost.map((id) => driver.machine.deletions.covers(driver.job(id)));
    expect(driver.delete(steps[0] as JobId)).toEqual(DELETED);
    expect(covered()).toEqual([true, false]);
    expect(driver.delete(jobId)).toEqual(DELETED);
    expect(covered()).toEqual([true, true]);
  });

  it('takes along an inner job that stays in the state after a lost attempt', () => {
    const driver = start();
    const load = aStep('load', {}, { job: aSpec({ labels: { customer: SECRET } }) });
    const jobId = driver.submitOne(aWorkflow(aNestedStep('each', [load], { items: ['a'] })));
    const loadId = driver.part(driver.part(driver.part(jobId, 0), 0), 0);
    driver.assign(loadId, 'w1');
    driver.command({ type: 'closeWorker', workerId: 'w1', incarnation: 1, cause: 'left' });
    driver.command({ type: 'cancelJob', jobId, reason: '' });
    expect(driver.machine.job(loadId)).toMatchObject({ state: 'cancelled' });
    expect(driver.delete(jobId)).toEqual(DELETED);
    expect(driver.stateText()).not.toContain(SECRET);
  });

  it('removes the prompt of an inner wait step from alerts', () => {
    const driver = start();
    const notification = { to: ['mailto:a'], on: ['signal'], queue: '', schedule: '', labels: {} } as const;
    driver.command({ type: 'setNotification', name: 'ops', notification, keepsKey: true });
    const job = aSpec({ task: { kind: 'wait', prompt: SECRET, timeoutMs: 0 } }) as InnerSpec;
    const jobId = driver.submitOne(aWorkflow(aNestedStep('each', [aStep('approve', {}, { job })], { items: ['a'] })));
    expect(driver.machine.notifications.outbox()).toMatchObject([
      { incident: { subject: { id: `${jobId}.each.0.approve` } } },
    ]);
    driver.command({ type: 'cancelJob', jobId, reason: '' });
    expect(driver.delete(jobId)).toEqual(DELETED);
    expect(driver.stateText()).not.toContain(SECRET);
  });

  it("needs a token for the job's queue, and is audited", () => {
    const driver = start();
    const job = driver.job(driver.complete('w1', { queue: 'blue' }));
    const as = (tokenId: string, body: Command) =>
      driver.apply(driver.envelope(body, { principal: tokenId, caller: { address: 'here', tokenId, trusted: false } }))
        .replies[0];
    for (const name of ['red', 'blue']) {
      const token = { tokenId: name, name, hash: name, queues: [name], expiresAtMs: undefined };
      as('', { type: 'createToken', token: { ...token, role: 'submitter' } });
    }
    as('', { type: 'setAccess', mode: 'tokens', unlessSet: false });
    expect(as('red', deletionOf(job))).toEqual(refused({ code: 'wrongQueue', queue: 'blue' }));
    expect(as('blue', deletionOf(job))).toEqual(DELETED);
    expect(driver.machine.access.audit(({ subject }) => subject === 'job', 1)).toMatchObject([
      { action: 'deleted', target: job.jobId, queue: 'blue' },
    ]);
  });

  it('is refused while too many are remembered', () => {
    const driver = start({ maxPendingDeletions: 1 });
    const first = driver.cancelled();
    const second = driver.cancelled();
    driver.delete(first);
    expect(driver.delete(second)).toEqual(refused({ code: 'tooManyDeletions', limit: 1 }));
    driver.forgetAll();
    expect(driver.delete(second)).toEqual(DELETED);
  });
});

describe('a race with a deletion', () => {
  it('that a retry wins leaves the job running', () => {
    const driver = start();
    const jobId = driver.cancelled();
    const deletion = deletionOf(driver.job(jobId));
    driver.retry(jobId);
    expect(driver.command(deletion)).toMatchObject({ refusal: { code: 'jobUnfinished' } });
    driver.finish('w1', driver.assign(jobId, 'w1'));
    expect(driver.command(deletion)).toMatchObject({ refusal: { code: 'revisionMismatch' } });
  });

  it('that a retry loses brings nothing back, even if the deletion is forgotten by then', () => {
    const driver = start();
    const jobId = driver.cancelled();
    driver.delete(jobId);
    expect(driver.retry(jobId)).toEqual(refused({ code: 'jobUnknown', jobId }));
    driver.forgetAll();
    expect(driver.retry(jobId)).toMatchObject({ refusal: { code: 'revisionMismatch' } });
    expect(driver.machine.job(jobId)).toBeUndefined();
  });

  it('is no obstacle to the retry of a job that was read afterwards', () => {
    const driver = start();
    const deleted = driver.cancelled();
    const jobId = driver.cancelled();
    driver.delete(deleted);
    driver.forgetAll();
    const lastDeletion = driver.machine.deletions.lastOrder;
    driver.command({ type: 'retryJob', jobId, ifRevision: undefined, ended: driver.job(jobId), lastDeletion });
    expect(driver.machine.job(jobId)?.state).toBe('ready');
  });

  it('that a late report loses changes nothing', () => {
    const driver = start();
    const jobId = driver.submitOne();
    const attempt = driver.assign(jobId, 'w1');
    driver.command({ type: 'closeWorker', workerId: 'w1', incarnation: 1, cause: 'left' });
    driver.command({ type: 'cancelJob', jobId, reason: '' });
    expect(driver.delete(jobId)).toEqual(DELETED);
    expect(driver.finish('w1', attempt)).toEqual(reported('duplicate'));
    expect([driver.machine.job(jobId), driver.retired]).toEqual([undefined, []]);
  });
});
