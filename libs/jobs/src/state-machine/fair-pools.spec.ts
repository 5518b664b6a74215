import { MAX_INCIDENTS } from '../features/notifications/incidents.js';
import { MAX_OUTBOX_MESSAGES } from '../features/notifications/outbox.js';
import { aStep, aWorkflow, aWorkflowWorker } from '../features/workflows/workflows.spec-support.js';
import type { Command, CommandEnvelope } from '../model/commands/commands.js';
import { FAIR_POOLS_LEVEL } from '../model/records/feature-levels.js';
import type { InnerSpec, JobId, JobSpec } from '../model/records/job.js';
import type { Alert } from '../model/records/notification.js';
import type { JobsOptions } from '../model/records/options.js';
import { MAX_AUDIT_RECORDS } from '../model/tables/audit-table.js';
import { anEnd, aNode, aScheduleSpec, aSpec, aWorker, Driver } from '../testing/machine.spec-support.js';
import { restoreJobsStateMachine } from './state-machine.js';

const LEVEL_BEFORE = FAIR_POOLS_LEVEL - 1;
const APPROVAL = aWorkflow(
  aStep('approve', {}, { job: aSpec({ task: { kind: 'wait', prompt: 'Apply?', timeoutMs: 0 } }) as InnerSpec }),
);

function times<Item>(count: number, make: (index: number) => Item): Item[] {
  return Array.from({ length: count }, (_, index) => make(index));
}

class PoolDriver extends Driver {
  constructor(options: Partial<JobsOptions> = {}, level?: number) {
    super(options);
    this.raiseLevel(level);
    this.open(aWorkflowWorker('w1'));
  }

  /** Applies a user's commands in one entry. */
  asUser(commands: readonly Command[]): void {
    this.apply(...this.fromUser(commands));
  }

  /** Applies a user's commands in one entry, and expects a replica that was restored before it to do the same. */
  alsoRestored(commands: readonly Command[]): void {
    const { machine, options } = this;
    const records = [...machine.records()].reverse();
    const restored = restoreJobsStateMachine(options, machine.appliedSlot, records, machine.stateHash());
    const envelopes = this.fromUser(commands);
    const { slot, retired } = this.apply(...envelopes);
    expect(restored.apply(slot, envelopes).retired).toEqual(retired);
    expect(restored.stateHash()).toBe(machine.stateHash());
  }

  fail(queue: string): JobId {
    const jobId = this.submitOne({ queue });
    this.finish('w1', this.assign(jobId, 'w1'), anEnd('failed'));
    return jobId;
  }

  /** Submits jobs, and lets all of them expire in one entry. */
  expire(count: number, spec: Partial<JobSpec>): readonly JobId[] {
    const jobIds = this.submit(...times(count, () => aSpec({ ...spec, expiresAtMs: this.nowMs + 1 })));
    this.nowMs += 1;
    this.alsoRestored(times(3, () => ({ type: 'advanceTime' })));
    return jobIds;
  }

  notify(name: string, on: readonly Alert[], to: readonly string[]): void {
    const notification = { to, on, queue: '', schedule: '', labels: {} };
    this.command({ type: 'setNotification', name, notification, keepsKey: true });
  }

  private fromUser(commands: readonly Command[]): CommandEnvelope[] {
    return commands.map((body) => this.envelope(body, { caller: { address: 'here', tokenId: '', trusted: false } }));
  }
}

describe('the dead letter of a quiet queue', () => {
  const isKept = (driver: Driver, jobId: JobId) => driver.machine.job(jobId) !== undefined;

  it('can be redriven after 70 jobs of 200 kB have expired in another queue', () => {
    const driver = new PoolDriver();
    driver.fail('nightly');
    const task = { kind: 'exec', command: 'cat', args: [], env: {}, cwd: '', user: '' } as const;
    driver.expire(70, { queue: 'web', task: { ...task, stdin: Buffer.alloc(200_000).toString('base64') } });
    expect(new Set(driver.retired.map(({ spec }) => spec.queue))).toEqual(new Set(['web']));
    expect(driver.command({ type: 'redriveQueue', queue: 'nightly', limit: 10 })).toMatchObject({ redriven: 1 });
  });

  it('outlasts any number of failures in other queues, which lose their oldest', () => {
    const driver = new PoolDriver({ maxDeadLetters: 7 });
    const quiet = driver.fail('nightly');
    const web = driver.expire(50, { queue: 'web' });
    const mail = driver.expire(50, { queue: 'mail' });
    const kept = [quiet, ...web, ...mail].filter((jobId) => isKept(driver, jobId));
    expect(kept).toEqual([quiet, ...web.slice(-3), ...mail.slice(-3)]);
  });

  it('is the first to leave below the feature level, as in released versions', () => {
    const driver = new PoolDriver({ maxDeadLetters: 7 }, LEVEL_BEFORE);
    const quiet = driver.fail('nightly');
    driver.expire(7, { queue: 'web' });
    expect(isKept(driver, quiet)).toBe(false);
  });
});

it("a quiet queue's retried job stays in the state beside those of a busy queue", () => {
  const driver = new PoolDriver({ maxFinishedJobs: 3 });
  const jobIds = ['nightly', 'web', 'web', 'web', 'web'].map((queue) => {
    const jobId = driver.fail(queue);
    driver.retry(jobId);
    driver.finish('w1', driver.assign(jobId, 'w1'));
    return jobId;
  });
  expect(driver.retired.map(({ jobId }) => jobId)).toEqual(jobIds.slice(1, 3));
});

describe('the audit log', () => {
  const cancel = (jobId: JobId): Command => ({ type: 'cancelJob', jobId, reason: '' });
  const approve = (jobId: JobId): Command => {
    return { type: 'signalJob', jobId, part: 0, rejected: false, data: '', reason: '', sender: 'anna' };
  };
  const actionsOn = (driver: Driver, target: string) =>
    driver.machine.access.audit((record) => record.target === target, 10).map(({ action }) => action);

  function bulkCancel(driver: PoolDriver, queueOf: (index: number) => string): void {
    const jobIds = driver.submit(...times(MAX_AUDIT_RECORDS + 10, (index) => aSpec({ queue: queueOf(index) })));
    driver.asUser(jobIds.slice(0, -10).map(cancel));
    driver.alsoRestored(jobIds.slice(-10).map(cancel));
  }

  it("keeps an approval and a quiet queue's cancellation through the same caller's bulk cancel", () => {
    const driver = new PoolDriver();
    const workflow = driver.submitOne({ ...APPROVAL, queue: 'web' });
    const quiet = driver.submitOne({ queue: 'nightly' });
    driver.asUser([approve(workflow), cancel(quiet)]);
    bulkCancel(driver, () => 'web');
    expect([actionsOn(driver, workflow), actionsOn(driver, quiet)]).toEqual([['signalled'], ['cancelled']]);
    expect(driver.machine.access.audit(({ action }) => action === 'cancelled', Infinity)).toHaveLength(
      MAX_AUDIT_RECORDS,
    );
  });

  it('keeps an approval through a bulk cancel in thousands of queues', () => {
    const driver = new PoolDriver();
    const workflow = driver.submitOne(APPROVAL);
    driver.asUser([approve(workflow)]);
    bulkCancel(driver, (index) => `customer-${index}`);
    expect(actionsOn(driver, workflow)).toEqual(['signalled']);
  });

  it('keeps an approval from below the feature level through a later bulk cancel', () => {
    const driver = new PoolDriver({}, LEVEL_BEFORE);
    const workflow = driver.submitOne(APPROVAL);
    driver.asUser([approve(workflow)]);
    driver.raiseLevel();
    bulkCancel(driver, () => 'web');
    expect(actionsOn(driver, workflow)).toEqual(['signalled']);
  });

  it("keeps a schedule's records however often another schedule is triggered", () => {
    const driver = new PoolDriver();
    const trigger = (scheduleId: string): Command => ({ type: 'triggerSchedule', scheduleId });
    const set = (scheduleId: string): Command => {
      return { type: 'setSchedule', scheduleId, spec: aScheduleSpec(), paused: false };
    };
    driver.asUser([set('quiet'), set('busy'), trigger('quiet'), ...times(MAX_AUDIT_RECORDS, () => trigger('busy'))]);
    expect(actionsOn(driver, 'quiet')).toEqual(['triggered', 'set']);
  });
});

describe('notifications', () => {
  const membersAway = (ids: readonly string[]): Command => {
    return { type: 'reviewIncidents', late: [], membersAway: ids, membersBack: [], membersRemoved: [] };
  };

  it("that flood the outbox lose their own messages, and not another notification's", () => {
    const driver = new PoolDriver();
    driver.notify('quiet', ['failed'], ['mailto:quiet']);
    driver.notify(
      'noisy',
      ['cluster'],
      times(10, (index) => `mailto:${index}`),
    );
    driver.fail('nightly');
    driver.command(membersAway(times(MAX_OUTBOX_MESSAGES / 10, (index) => `c${index}`)));
    driver.alsoRestored([membersAway(['last'])]);
    const { notifications } = driver.machine;
    expect(notifications.outbox()[0]?.to).toBe('mailto:quiet');
    expect(notifications.all().map(({ dropped }) => dropped)).toEqual([0, 11]);
  });

  it('give a failure an incident of its own while other alerts fill all room', () => {
    const driver = new PoolDriver();
    driver.notify('ops', ['failed', 'cluster'], []);
    driver.command(membersAway(times(MAX_INCIDENTS + 1, (index) => `c${index}`)));
    driver.expire(1, { queue: 'nightly' });
    const incidents = driver.machine.notifications.incidents();
    expect([incidents.length, incidents[0]?.subject.id]).toEqual([MAX_INCIDENTS + 1, 'c1']);
    expect(incidents.slice(-2)).toMatchObject([
      { subject: { trouble: 'cluster', kind: 'others' }, count: 2 },
      { subject: { trouble: 'failed', kind: 'queue', id: 'nightly' } },
    ]);
  });
});

it('short-lived workers push out neither a cordon nor the record of an agent', () => {
  const driver = new PoolDriver({ maxOfflineWorkers: 4 });
  const comeAndGo = (workerId: string, handlers: readonly string[]): Command[] => [
    { type: 'openAgentSession', worker: aWorker(workerId, { runsExec: handlers.length === 0, handlers }), held: [] },
    { type: 'closeWorker', workerId, incarnation: 1, cause: 'left' },
  ];
  driver.asUser([...comeAndGo('agent', []), ...comeAndGo('cordoned', ['email'])]);
  driver.schedule('cordoned', 'cordoned');
  driver.alsoRestored(times(10, (index) => comeAndGo(`pod-${index}`, ['email'])).flat());
  const workerIds = driver.machine.workers().map(({ workerId }) => workerId);
  expect(workerIds).toEqual(['agent', 'cordoned', 'pod-8', 'pod-9', 'w1']);
});

it("the registrations of workers don't push out a coordinator's", () => {
  const driver = new PoolDriver({ maxNodes: 3 });
  driver.command({ type: 'registerNode', node: aNode('c1', { kind: 'coordinator' }) });
  driver.alsoRestored(times(5, (index) => ({ type: 'registerNode', node: aNode(`w${index}`) })));
  expect(driver.machine.nodes().map(({ nodeId }) => nodeId)).toEqual(['c1', 'w3', 'w4']);
});

it('an applied entry names the queue of each event about a job', () => {
  const driver = new PoolDriver();
  const specs = [aSpec({ queue: 'web' }), aSpec({ queue: 'mail' })];
  const { events, eventQueues = [] } = driver.apply(
    driver.envelope({ type: 'registerNode', node: aNode('w2') }),
    driver.envelope({ type: 'submitJobs', specs, idempotencyKey: '' }),
  );
  expect(events.map((_, index) => eventQueues[index])).toEqual([undefined, 'web', 'mail']);
});
