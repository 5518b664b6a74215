import { describeError } from '@synod/contracts';
import { MIN_SERVING_LEVEL, NAMED_LIMITS_LEVEL, SECRET_MASK } from '@synod/jobs';
import type { Command, CommandReply, TokenRecord } from '@synod/jobs';
import { ClientPool, createRpcServer, knownFieldsMetadata } from '@synod/rpc';
import type { RpcServer } from '@synod/rpc';
import { services } from '@synod/wire';
import type { WireDefinitionInput, WirePlanDefinitionsRequestInput } from '@synod/wire';
import { setCaller } from '../../api/access/caller.js';
import type { Caller } from '../../api/access/caller.js';
import { codeOf, quiet, TestState } from '../../testing/basics.spec-support.js';
import { callPatiently, handlersFor } from '../../testing/calls.spec-support.js';
import { runDirectly } from '../../kernel/thread-pool.js';
import { definitionRpcs } from './definition-rpcs.js';

const SECURITY = { insecure: true } as never;
const JOB = { exec: { command: 'true' } };

const DAYS = { name: 'de', set: 'red', workdays: {} };
const QUEUE = { name: 'mail', set: 'red', queue: { maxRunning: 1 } };
const alertTo = (url: string) => ({ name: 'ops', set: 'red', notification: { to: [url] } });
const schedule = (name: string, more: object = {}) => ({
  name,
  set: 'red',
  schedule: { cron: '0 2 * * *', job: JOB, ...more },
});
const withPassword = (PW: string, more: object = {}) =>
  schedule('s', { job: { exec: { command: 'true', env: { PW }, secretEnv: ['PW'] } }, ...more });
/** The inner step `load` has the password, and a later step of the same name has another one. */
function withInnerPassword(PW: string) {
  const load = (env: object) => ({ name: 'load', job: { exec: { command: 'true', env, secretEnv: ['PW'] } } });
  const each = { name: 'each', items: ['a'], job: { workflow: { steps: [load({ PW })] } } };
  return schedule('s', { job: { workflow: { steps: [each, load({ PW: 'other-secret' })] } } });
}
const withHook = (key: string) =>
  schedule('s', { webhook: { verify: 'WEBHOOK_VERIFICATION_TOKEN', key: key.repeat(4) } });

let server: RpcServer;
let state: TestState;
let pool: ClientPool<InstanceType<(typeof services)['DefinitionService']>>;
let address: string;
let token: Pick<TokenRecord, 'role' | 'queues'>;

async function start(): Promise<void> {
  state = new TestState('c1', { maxSchedules: 3 });
  state.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
  token = { role: 'admin', queues: [] };
  server = createRpcServer({
    security: SECURITY,
    logger: quiet,
    describe: describeError,
    guard: () => (call) => void setCaller(call, { token, queues: token.queues } as Caller),
  });
  const rpcs = definitionRpcs({
    onThreadPool: runDirectly,
    wallMs: () => state.nowMs,
    view: state.machine,
    reads: { pass: () => Promise.resolve() },
    propose: (command: Command) => Promise.resolve(state.apply(command).replies[0] as CommandReply),
    notificationWarnings: () => [],
    maxWorkflowBytes: 2 ** 20,
  });
  server.addService(services.DefinitionService, handlersFor(services.DefinitionService, rpcs));
  address = await server.listen('127.0.0.1:0');
  pool = new ClientPool(services.DefinitionService, SECURITY);
}

afterEach(async () => {
  pool.close();
  await server.stop(0);
});

const callOptions = () => ({ metadata: knownFieldsMetadata('ScheduleSpec') });

async function plan(definitions: WireDefinitionInput[], more: WirePlanDefinitionsRequestInput = {}) {
  return (await callPatiently(pool.get(address), 'planDefinitions', { definitions, ...more }, callOptions())).changes;
}

const applyOne = (definition: WireDefinitionInput) =>
  callPatiently(pool.get(address), 'applyDefinition', { definition }, callOptions());

async function apply(...definitions: WireDefinitionInput[]): Promise<void> {
  for (const definition of definitions) await applyOne(definition);
}

describe('a plan', () => {
  beforeEach(start);

  it('warns of a notification whose schedule is renamed, whether or not the notification is in the files', async () => {
    const watcher = (name: string, set: string) => ({ name, set, notification: { to: ['mailto:a'], schedule: 'old' } });
    const warningsOf = async (...definitions: WireDefinitionInput[]) =>
      (await plan(definitions, { pruneSet: 'red' })).flatMap(({ name, warnings }) =>
        warnings.map((it) => `${name}: ${it}`),
      );
    await apply(schedule('old'), watcher('ours', 'red'), watcher('theirs', 'blue'));
    expect(await warningsOf(schedule('old'), watcher('ours', 'red'))).toEqual([]);
    expect(await warningsOf(schedule('new'), watcher('ours', 'red'))).toEqual([
      expect.stringMatching(/^ours: its schedule old is no longer in the files/),
      expect.stringMatching(/^old: the notification theirs watches it/),
    ]);
  });

  it("warns that a waiting run keeps its schedule's old job, but not to a caller who may only read", async () => {
    const buffered = (password: string, cron = '0 2 * * *') =>
      withPassword(password, { cron, overlap: 'OVERLAP_POLICY_BUFFER_ONE' });
    const warningsOf = async (definition: WireDefinitionInput) =>
      (await plan([definition])).flatMap(({ warnings }) => warnings);
    await apply(buffered('first-secret'));
    state.apply({ type: 'triggerSchedule', scheduleId: 's' });
    expect(await warningsOf(buffered('second-secret'))).toEqual([]);

    state.apply({ type: 'triggerSchedule', scheduleId: 's' });
    expect(await warningsOf(buffered('second-secret'))).toEqual([expect.stringContaining('keep the old job')]);
    expect(await warningsOf(buffered('first-secret', '0 3 * * *'))).toEqual([]);

    token = { role: 'reader', queues: [] };
    expect(await warningsOf(buffered('second-secret', '0 3 * * *'))).toEqual([]);
  });

  it('warns of a notification whose queue is neither defined nor used', async () => {
    const watcher = { name: 'ops', notification: { to: ['mailto:a'], queue: 'mail' } };
    const warningsOf = async (...others: WireDefinitionInput[]) =>
      (await plan([watcher, ...others])).flatMap(({ warnings }) => warnings);
    expect(await warningsOf()).toEqual([expect.stringContaining('there is no queue mail')]);
    expect(await warningsOf(QUEUE)).toEqual([]);
    expect(await warningsOf(schedule('s', { job: { ...JOB, queue: 'mail' } }))).toEqual([]);
  });

  it('is refused as soon as its workflows take too much memory with what their steps inherit', async () => {
    const steps = ['a', 'b', 'c'].map((name) => ({ name, job: { exec: { command: 'true', env: { SHARD: name } } } }));
    const job = { workflow: { env: { CONFIG: 'x'.repeat(30_000) }, steps } };
    expect(await plan([schedule('a', { job })])).toHaveLength(1);
    const invalid = schedule('c', { cron: 'never' });
    await expect(plan([schedule('a', { job }), schedule('b', { job }), invalid])).rejects.toThrow('send it in parts');
  });

  it('creates what schedules refer to first, and deletes it last', async () => {
    const all = [schedule('s', { workdays: 'de' }), alertTo('mailto:ops'), QUEUE, DAYS];
    expect((await plan(all)).map(({ kind, problem }) => kind + problem)).toEqual([
      'workdays',
      'queue',
      'notification',
      'schedule',
    ]);
    await apply(...all.reverse(), { ...schedule('other'), set: 'blue' });
    const deletions = await plan([], { pruneSet: 'red', allowEmpty: true });
    expect(deletions.map(({ name, problem }) => name + problem)).toEqual(['s', 'ops', 'mail', 'de']);
  });

  it.each([
    ['no definition to keep', [], { pruneSet: 'red' }],
    ['a name twice', [QUEUE, QUEUE], {}],
    ['an invalid cron expression', [schedule('s', { cron: '0 25 * * *' })], {}],
    ['a mask without a stored secret', [withPassword(SECRET_MASK)], {}],
    ['a definition of no kind', [{ name: 'x' }], {}],
  ])('is refused with %s', async (_, definitions, more) => {
    expect(await plan(definitions, more).catch(codeOf)).toBe('INVALID_REQUEST');
  });

  it('finds working days that are unknown, about to be pruned, or still in use', async () => {
    await apply(DAYS, { ...schedule('other', { workdays: 'de' }), set: 'blue' });
    const changes = await plan([schedule('a', { workdays: 'fr' }), schedule('b', { workdays: 'de' })], {
      pruneSet: 'red',
    });
    expect(changes.map(({ problem }) => problem)).toEqual([
      expect.stringContaining('no set of working days fr'),
      expect.stringContaining('no set of working days de'),
      expect.stringContaining('schedules: other'),
    ]);
  });

  it('finds the first definition beyond a limit, and bundles that are not uploaded', async () => {
    await apply(schedule('a'));
    const sha256 = 'ab'.repeat(32);
    const withFiles = schedule('b', { job: { exec: { command: 'true', files: [{ sha256 }] } } });
    const changes = await plan([schedule('a'), withFiles, schedule('c'), schedule('d')]);
    expect(changes.map(({ problem }) => problem !== '')).toEqual([false, false, false, true]);
    expect(changes[1]?.missingBundles).toEqual([sha256]);
  });

  it.each([
    ['a variable', withPassword('old-secret'), withPassword('new-secret')],
    ['a variable and the time', withPassword('old-secret'), withPassword('new-secret', { cron: '0 3 * * *' })],
    ['a webhook’s key', withHook('old-secret'), withHook('new-secret')],
    ['the path of a URL', alertTo('https://h.example/old-secret'), alertTo('https://h.example/new-secret')],
  ])('reports a secret without showing it, if %s changes', async (_, before, after) => {
    await apply(before);
    expect(await plan([before])).toMatchObject([{ action: 'none' }]);
    const changes = await plan([after]);
    expect(changes).toMatchObject([{ action: 'update', secretChanges: true }]);
    expect(JSON.stringify(changes)).not.toMatch(/-secret|whsec_/);
  });

  it('takes a mask for the stored secret', async () => {
    await apply(withPassword('right'));
    expect(await plan([withPassword(SECRET_MASK)])).toMatchObject([{ action: 'none' }]);
  });

  it.each([{}, { cron: '0 3 * * *' }])('tells a reader nothing about a guessed secret, with %j', async (more) => {
    await apply(withPassword('right'));
    token = { role: 'reader', queues: [] };
    expect(await plan([withPassword('wrong', more)])).toEqual(await plan([withPassword('right', more)]));
  });

  it('names the changes that a submitter may not make, which are then refused', async () => {
    token = { role: 'submitter', queues: [] };
    const all = [DAYS, QUEUE, alertTo('mailto:ops'), schedule('s')];
    expect((await plan(all)).map(({ denial }) => denial !== '')).toEqual([false, true, true, false]);
    const results = await Promise.all(all.map((it) => applyOne(it).then(({ change }) => change, codeOf)));
    expect(results).toEqual(['created', 'WRONG_ROLE', 'WRONG_ROLE', 'created']);
  });

  it('gives the revision of a definition that was never applied only to those who may change it', async () => {
    state.apply({ type: 'setWorkdays', name: 'de', days: { weekdays: [], except: ['2026-12-24'], also: [] } });
    const [change] = await plan([DAYS]);
    token = { role: 'reader', queues: [] };
    expect((await plan([DAYS])).map(({ revision }) => Number(revision))).toEqual([0]);
    token = { role: 'submitter', queues: [] };
    const request = { definition: DAYS, ifRevision: change?.revision ?? 0, force: true };
    expect(await callPatiently(pool.get(address), 'applyDefinition', request)).toMatchObject({ change: 'updated' });
  });

  it('shows a token nothing outside its queues', async () => {
    await apply(schedule('s'));
    token = { role: 'operator', queues: ['own'] };
    const own = schedule('s', { job: { ...JOB, queue: 'own' } });
    for (const definition of [own, QUEUE, alertTo('mailto:ops')]) {
      expect(await plan([definition]).catch(codeOf)).toBe('WRONG_QUEUE');
    }
    expect(await plan([DAYS], { pruneSet: 'red' }).catch(codeOf)).toBe('WRONG_QUEUE');
  });

  it('is followed by an apply that returns a generated key only once', async () => {
    expect((await applyOne(alertTo('https://h.example/a'))).generatedKey).toMatch(/^whsec_/);
    expect(await applyOne(alertTo('https://h.example/b'))).toEqual({
      change: 'updated',
      generatedKey: '',
      nextTimes: null,
    });
    expect((await applyOne(withHook(''))).generatedKey).not.toBe('');
    expect(await applyOne(withHook(''))).toMatchObject({ change: 'unchanged', generatedKey: '' });
  });
});

it('a plan reports that the secret of an inner step changes, without showing it', async () => {
  await start();
  await apply(withInnerPassword('old-secret'));
  const changes = await plan([withInnerPassword('new-secret')]);
  expect(changes).toMatchObject([{ action: 'update', secretChanges: true }]);
  expect(JSON.stringify(changes)).not.toContain('-secret');
});

describe('schedules that wait for each other', () => {
  beforeEach(start);

  const waiting = (name: string, upstream: string) =>
    schedule(name, { job: { workflow: { steps: [{ name: 'w', job: { wait: { schedule: upstream } } }] } } });
  const busy = (name: string) => schedule(name, { cron: '* * 1 1 *' });

  /** Plans the definitions of the set, carries the plan out in its order, and returns the names in that order. */
  async function carryOut(...definitions: WireDefinitionInput[]): Promise<string[]> {
    const changes = await plan(definitions, { pruneSet: 'red', allowEmpty: true });
    expect(changes.filter(({ problem }) => problem !== '')).toEqual([]);
    for (const { name } of changes) {
      const definition = definitions.find((given) => given.name === name);
      if (definition !== undefined) await applyOne(definition);
      else await callPatiently(pool.get(address), 'pruneDefinition', { kind: 'schedule', name, set: 'red' });
    }
    return changes.map(({ name }) => name);
  }

  it('are planned in an order in which no wait is ever broken', async () => {
    expect(await carryOut(waiting('a', 'b'), waiting('b', 'c'), schedule('c'))).toEqual(['c', 'b', 'a']);
    expect(await carryOut(waiting('c', 'b'), waiting('b', 'a'), schedule('a'))).toEqual(['a', 'b', 'c']);
    expect(await carryOut(busy('a'), busy('b'))).toEqual(['c', 'b', 'a']);
    await carryOut(waiting('a', 'b'), schedule('b'));
    expect(await carryOut()).toEqual(['a', 'b']);
  });

  it.each([
    ['an unknown upstream', [waiting('a', 'nobody'), schedule('b')], 'no such schedule'],
    ['a cycle', [waiting('a', 'b'), waiting('b', 'a')], 'b waits for a waits for b'],
    ['an upstream that runs too often', [waiting('a', 'b'), busy('b')], 'more than 100 times a day'],
    ['a pruned upstream', [waiting('a', 'b')], 'wait for the runs of b: a'],
  ])('a plan reports %s', async (_what, definitions, expected) => {
    await apply(schedule('b'), waiting('a', 'b'));
    const problems = (await plan(definitions, { pruneSet: 'red' })).map(({ problem }) => problem);
    expect(problems.join('')).toContain(expected);
  });

  it('a refusal does not name a dependent that the token may not read', async () => {
    const orders = (more: object = {}) => schedule('orders', { job: { ...JOB, queue: 'mail' }, ...more });
    const job = { workflow: { steps: [{ name: 'ready', job: { wait: { schedule: 'orders' } } }] } };
    await applyOne(orders());
    await applyOne({ ...schedule('payroll', { job }), set: 'blue' });
    const messageOf = (error: unknown) => (error as Error).message;
    const refusals = async () => [
      (await plan([], { pruneSet: 'red', allowEmpty: true }))[0]?.problem,
      await callPatiently(pool.get(address), 'pruneDefinition', { kind: 'schedule', name: 'orders', set: 'red' }).catch(
        messageOf,
      ),
      await applyOne(orders({ cron: '* * 1 1 *' })).catch(messageOf),
    ];
    for (const message of await refusals()) expect(message).toContain('payroll');
    token = { role: 'admin', queues: ['mail'] };
    for (const message of await refusals()) {
      expect(message).toContain('your token');
      expect(message).not.toContain('payroll');
    }
  });

  it('a token cannot plan or apply a wait for a schedule that it may not read', async () => {
    await apply(schedule('b', { job: { ...JOB, queue: 'sales' } }));
    token = { role: 'admin', queues: ['default'] };
    await expect(plan([waiting('a', 'b')])).rejects.toMatchObject({ reason: 'WRONG_QUEUE' });
    await expect(applyOne(waiting('a', 'b'))).rejects.toMatchObject({ reason: 'WRONG_QUEUE' });
  });
});

describe('named limits', () => {
  const limit = (name: string, ...queues: string[]) => ({ name, set: 'red', limit: { queues } });
  const FOUR_LIMITS = ['a', 'b', 'c', 'd'].map((name) => limit(name, 'mail'));

  beforeEach(async () => {
    await start();
    state.apply({ type: 'setFeatureLevel', level: NAMED_LIMITS_LEVEL });
  });

  it('a plan sets a limit before a queue, whose own limits it may replace', async () => {
    expect(await plan([QUEUE, limit('a', 'mail')])).toMatchObject([{ kind: 'limit' }, { kind: 'queue' }]);
  });

  it('a plan makes room for a queue that is in four limits, or predicts the refusal', async () => {
    await apply(...FOUR_LIMITS);
    expect(await plan([limit('e', 'mail'), limit('a', 'other')])).toMatchObject([
      { name: 'a', action: 'update', problem: '' },
      { name: 'e', action: 'create', problem: '' },
    ]);
    const [{ problem } = {}] = await plan([limit('e', 'mail')], { pruneSet: 'red' });
    await expect(applyOne(limit('e', 'mail'))).rejects.toThrow(problem || 'no problem was predicted');
  });

  it('a plan refuses to prune a limit that is paused, or has a paused key', async () => {
    await apply(limit('a', 'mail'), { ...limit('b', 'mail'), paused: true });
    state.apply({ type: 'pauseLimitKey', name: 'a', limitKey: 'acme', paused: true, reason: '' });
    expect(await plan([], { pruneSet: 'red', allowEmpty: true })).toMatchObject([
      { name: 'b', problem: expect.stringContaining('is paused') as string },
      { name: 'a', problem: expect.stringContaining('synod limit') as string },
    ]);
  });

  it('a token plans a limit only if it covers all its queues, and learns no other queue', async () => {
    await apply(limit('wide', 'mail', 'hidden'));
    token = { role: 'operator', queues: ['mail'] };
    expect(await plan([limit('narrow', 'mail')])).toMatchObject([{ action: 'create', denial: '' }]);
    const plans = [
      () => plan([limit('wide', 'mail')]),
      () => plan([], { pruneSet: 'red', allowEmpty: true }),
      () => plan([limit('narrow', 'mail', 'other')]),
    ];
    for (const refused of plans) {
      await expect(refused()).rejects.toMatchObject({ reason: 'WRONG_QUEUE' });
      await expect(refused()).rejects.not.toThrow('hidden');
    }
  });

  it("a limit's violations name their place in the request", async () => {
    await expect(plan([limit('a', 'no name')])).rejects.toMatchObject({
      facts: { violations: [{ field: 'definitions[0].limit.queues[0]' }] },
    });
  });
});
