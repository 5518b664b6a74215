import type { Command } from '../../model/commands/commands.js';
import { MAX_FEATURE_LEVEL } from '../../model/records/feature-levels.js';
import { aScheduleSpec, aSpec, aWorker, Driver, refused, START_MS } from '../../testing/machine.spec-support.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { MAX_AUDIT_RECORDS } from '../../model/tables/audit-table.js';
import type { NewToken } from '../../model/records/cluster/tokens.js';
import { afterWaits, aRunWait } from '../run-waits/run-waits.spec-support.js';
import { aStep, aWorkflow } from '../workflows/workflows.spec-support.js';
import { stepsOf } from '../../model/records/workflows/step-graph.js';

const submit = (...specs: Parameters<typeof aSpec>[0][]): Command => ({
  type: 'submitJobs',
  specs: specs.map(aSpec),
  idempotencyKey: '',
});
const schedule = (queue: string): Command => ({
  type: 'setSchedule',
  scheduleId: 's',
  spec: aScheduleSpec({ job: aSpec({ queue }) }),
  paused: false,
});

/**
 * Creates a test state machine that requires access tokens, and three tokens. `all` is valid for all queues, `red` only
 * for the queue "red", and `brief` expires after a second. `as('')` acts as a caller without a token.
 */
function group({ level = MAX_FEATURE_LEVEL, withAdmin = false } = {}) {
  const driver = new Driver();
  const envelope = (tokenId: string, body: Command) =>
    driver.envelope(body, { principal: tokenId, caller: { address: 'here', tokenId, trusted: false } });
  const as = (tokenId: string, body: Command) => driver.apply(envelope(tokenId, body)).replies[0];
  const create = (tokenId: string, changes: Partial<NewToken> = {}) =>
    as('', {
      type: 'createToken',
      token: {
        tokenId,
        name: tokenId,
        hash: tokenId,
        role: 'operator',
        queues: [],
        expiresAtMs: undefined,
        ...changes,
      },
    });
  driver.command({ type: 'setFeatureLevel', level });
  create('all');
  if (withAdmin) create('admin', { role: 'admin' });
  create('red', { queues: ['red'] });
  create('brief', { expiresAtMs: START_MS + 1_000 });
  const [blueJob = '', redJob = ''] = driver.submit(aSpec({ queue: 'blue' }), aSpec({ queue: 'red' }));
  as('', { type: 'setAccess', mode: 'tokens', unlessSet: false });
  const audit = (subject: string) => driver.machine.access.audit((it) => it.subject === subject, Infinity);
  return { driver, envelope, as, audit, blueJob, redJob };
}

describe('a command that was proposed before its token ended', () => {
  it('is refused behind the revocation, even within one entry', () => {
    const { driver, envelope } = group();
    const { replies } = driver.apply(
      envelope('brief', submit({})),
      envelope('all', { type: 'revokeToken', tokenId: 'brief' }),
      envelope('brief', submit({})),
    );
    expect(replies).toMatchObject([{ type: 'jobsSubmitted' }, { changed: true }, refused({ code: 'tokenInvalid' })]);
  });

  it('is refused from its expiry on, as is one of a coordinator that took the group for open', () => {
    const { driver, as } = group();
    driver.nowMs += 1_000;
    const replies = [as('brief', submit({})), as('', submit({})), driver.command(submit({}))];
    expect(replies).toEqual(Array(3).fill(refused({ code: 'tokenInvalid' })));
  });
});

describe('a token for one queue', () => {
  it('gets nothing into another queue, and nothing out of it', () => {
    const { as, blueJob, redJob } = group();
    as('all', schedule('blue'));
    const change = { type: 'changeJob', ifRevision: undefined, priority: undefined } as const;
    const commands: Command[] = [
      submit({ queue: 'red' }, { queue: 'blue' }),
      submit({ queue: 'red', onFailure: aSpec({ queue: 'blue' }) }),
      { ...change, jobId: redJob, queue: 'blue' },
      { ...change, jobId: blueJob, queue: 'red' },
      { type: 'cancelJob', jobId: blueJob, reason: '' },
      schedule('red'),
      { type: 'triggerSchedule', scheduleId: 's' },
    ];
    expect(commands.map((it) => as('red', it))).toEqual(
      commands.map(() => refused({ code: 'wrongQueue', queue: 'blue' })),
    );
    expect(as('red', { type: 'cancelJob', jobId: redJob, reason: '' })).toMatchObject({ type: 'jobCancelled' });
  });
});

describe('a worker with a token', () => {
  const hello = (workerId: string, tokenId: string): Command => ({
    type: 'openAgentSession',
    held: [],
    worker: aWorker(workerId, { runsExec: false, token: { tokenId, queues: [] } }),
  });
  const close = (workerId: string): Command => ({ type: 'closeWorker', workerId, incarnation: 1, cause: 'left' });
  const taken = (workerId: string) => refused({ code: 'workerIdTaken', workerId });
  const OPENED = { type: 'agentSessionOpened' };

  it('neither ends an agent nor becomes one', () => {
    const { driver, as } = group();
    driver.open(aWorker('agent'));
    expect(as('all', close('agent'))).toEqual(taken('agent'));
    driver.command(close('agent'));
    expect(as('all', hello('agent', 'all'))).toEqual(taken('agent'));
  });

  it('keeps its id if the same process comes back as an admin, or without a token once the cluster is open', () => {
    const { as } = group({ withAdmin: true });
    const withoutToken: Command = { type: 'openAgentSession', held: [], worker: aWorker('h', { runsExec: false }) };
    const otherProcess = aWorker('h', { runsExec: false, incarnation: 2, token: { tokenId: 'admin', queues: [] } });
    as('all', hello('h', 'all'));
    expect(as('', withoutToken)).toEqual(refused({ code: 'tokenInvalid' }));
    expect(as('admin', { type: 'openAgentSession', held: [], worker: otherProcess })).toEqual(taken('h'));
    expect(as('admin', hello('h', 'admin'))).toEqual(OPENED);
    expect(as('all', hello('h', 'all'))).toEqual(taken('h'));
    as('admin', { type: 'setAccess', mode: 'open', unlessSet: false });
    expect(as('', withoutToken)).toEqual(OPENED);
  });

  it('loses its id to no other token at level 18', () => {
    const { as } = group({ level: 18, withAdmin: true });
    as('all', hello('h', 'all'));
    expect(as('admin', hello('h', 'admin'))).toEqual(taken('h'));
  });

  it('takes the id of another token once that worker has gone, or its token has ended', () => {
    const { as } = group();
    as('all', hello('h', 'all'));
    expect(as('red', hello('h', 'red'))).toEqual(taken('h'));
    as('all', close('h'));
    expect(as('red', hello('h', 'red'))).toEqual(OPENED);
    as('all', { type: 'revokeToken', tokenId: 'red' });
    expect(as('red', { type: 'reportAttempts', workerId: 'h', incarnation: 1, reports: [] })).toEqual(
      refused({ code: 'tokenInvalid' }),
    );
    expect(as('all', hello('h', 'all'))).toEqual(OPENED);
  });
});

describe('the audit', () => {
  it('counts the jobs of a minute in one record, and leaves out what changed nothing', () => {
    const { driver, as, audit } = group();
    for (const stepMs of [0, 59_999, 1]) {
      driver.nowMs += stepMs;
      as('all', submit({}, {}));
      as('all', schedule('blue'));
      as('red', submit({}));
    }
    as('all', { type: 'deleteSchedule', scheduleId: 's' });
    expect(audit('submission')).toMatchObject([{ count: 2 }, { count: 4, principal: 'all', address: 'here' }]);
    expect(audit('schedule')).toMatchObject([
      { action: 'deleted', formerSchedule: { job: { queue: 'blue' } } },
      { action: 'set' },
    ]);
  });

  it('keeps the creator of a token through a flood of other events, and continues identically from a checkpoint', () => {
    const { driver, envelope, as, audit } = group();
    const pause = (reason: string): Command => ({ type: 'pauseQueue', queue: 'q', paused: true, reason });
    driver.apply(...Array.from({ length: MAX_AUDIT_RECORDS + 20 }, (_, at) => envelope('all', pause(String(at)))));
    as('all', submit({}));
    expect([audit('queue').length, audit('queue').at(-1)?.detail, audit('token').length]).toEqual([
      MAX_AUDIT_RECORDS,
      '20',
      3,
    ]);
    const { machine } = driver;
    const restored = restoreJobsStateMachine(
      {},
      machine.appliedSlot,
      [...machine.records()].reverse(),
      machine.stateHash(),
    );
    const next = [
      envelope('all', submit({})),
      envelope('all', pause('x'.repeat(4_000_000))),
      envelope('all', pause('last')),
      envelope('', submit({})),
    ];
    restored.apply(driver.apply(...next).slot, next);
    expect(restored.stateHash()).toBe(machine.recomputeStateHash());
    expect(audit('queue').length).toBeLessThan(MAX_AUDIT_RECORDS);
  });
});

it('a token changes a named limit only if it covers all of its present and future queues', () => {
  const { as } = group();
  const name = 'customer';
  const over = (...queues: string[]): Command => ({
    type: 'setLimit',
    name,
    settings: { queues, maxRunning: 0, maxRunningPerKey: 1 },
  });
  expect(as('red', over('red'))).toMatchObject({ type: 'queueChanged' });
  expect(as('red', over('blue', 'red'))).toEqual(refused({ code: 'wrongQueue', queue: 'blue' }));
  as('all', over('blue', 'red'));
  const commands: Command[] = [
    over('red'),
    { type: 'pauseLimit', name, paused: true, reason: '' },
    { type: 'resetLimit', name },
    { type: 'deleteLimit', name, force: true },
    { type: 'setLimitKey', name, limitKey: 'acme', limits: { maxRunning: 9 } },
    { type: 'pauseLimitKey', name, limitKey: 'acme', paused: true, reason: '' },
    { type: 'resetLimitKey', name, limitKey: 'acme' },
  ];
  for (const command of commands) expect(as('red', command)).toEqual(refused({ code: 'limitNotCovered', name }));
});

describe('a duplicate', () => {
  it("can't replace a job that uses a queue outside its token", () => {
    const { as } = group();
    const unique = { queue: 'red', uniqueKey: 'k', onDuplicate: 'replace' } as const;
    as('all', submit({ ...unique, onFailure: aSpec({ queue: 'blue' }) }));
    expect(as('red', submit(unique))).toEqual(refused({ code: 'wrongQueue', queue: 'blue' }));
  });

  it("can't cancel a started job that uses a queue outside its token", () => {
    const { as } = group();
    const unique = { queue: 'red', uniqueKey: 'k' };
    as('all', submit({ ...unique, ...aWorkflow(aStep('a', {}, { job: aSpec({ queue: 'blue' }) })) }));
    const newest = submit({ ...unique, onDuplicate: 'cancel' });
    expect(as('red', newest)).toEqual(refused({ code: 'wrongQueue', queue: 'blue' }));
    expect(as('red', submit(unique))).toMatchObject({ type: 'jobsSubmitted' });
  });
});

it('a token cannot make a schedule wait for one in a queue that it does not cover', () => {
  const { as } = group();
  as('all', schedule('blue'));
  const job = { ...afterWaits(aRunWait('s')), queue: 'red' };
  const steps = stepsOf(job).map((step) => ({ ...step, job: { ...step.job, queue: 'red' } }));
  const spec = aScheduleSpec({ job: { ...job, task: { kind: 'workflow', steps } } });
  const set: Command = { type: 'setSchedule', scheduleId: 'report', spec, paused: false };
  expect(as('red', set)).toEqual(refused({ code: 'wrongQueue', queue: 'blue' }));
  as('all', schedule('red'));
  expect(as('red', set)).toMatchObject({ change: 'created' });
});
