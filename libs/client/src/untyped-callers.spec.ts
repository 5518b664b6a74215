import { SynodClient } from './client.js';
import { TestClient } from './testing.js';
import { defineHandler } from './worker/handlers/define-handler.js';
import { SynodWorker } from './worker/worker.js';

const client = new SynodClient({ addresses: ['127.0.0.1:1'] });
afterAll(() => client.close());

describe('input from untyped callers', () => {
  const exec = { command: 'true' };
  const every = { timing: { everyMs: 1_000 }, job: { exec } };

  it.each<[string, (client: SynodClient) => Promise<unknown>]>([
    ['prioritty', (client) => client.submit({ exec, prioritty: 5 } as never)],
    ['exec.comand', (client) => client.submit({ exec: { ...exec, comand: 'x' } } as never)],
    ['exec.limits.memory', (client) => client.submit({ exec: { ...exec, limits: { memory: 1 } } } as never)],
    ['http.uri', (client) => client.submit({ http: { url: 'http://h/', uri: 'x' } } as never)],
    ['handler.input', (client) => client.submit({ handler: { handler: 'h', input: 1 } } as never)],
    ['retry.attempts', (client) => client.submit({ exec, retry: { attempts: 3 } } as never)],
    ['placementOptions.n', (client) => client.submit({ exec, placementOptions: { n: 3 } } as never)],
    ['onFailure.mode', (client) => client.submit({ exec, onFailure: { exec, mode: 'maybe' } } as never)],
    ['specs[1].queu', (client) => client.submitMany([{ exec }, { exec, queu: 'q' } as never])],
    ['specs[1].queu', (client) => client.submitter().submitMany([{ exec }, { exec, queu: 'q' } as never])],
    ['exek', (client) => client.submit({ exek: exec } as never)],
    ['spec', (client) => client.submit(undefined as never)],
    ['maxRuning', (client) => client.queues.set('q', { maxRuning: 1 } as never)],
    ['key', (client) => client.queues.pause('q', { key: 'acme' } as never)],
    ['key', (client) => client.queues.pause('q', { key: undefined } as never)],
    ['limitKey', (client) => client.queues.resume('q', { limitKey: 'acme' } as never)],
    ['limitKey', (client) => client.queues.reset('q', { limitKey: '' } as never)],
    ['limitKey', (client) => client.queues.redrive('q', { limitKey: 'acme' } as never)],
    ['key', (client) => client.queues.set('q', { maxRunning: 1 }, { key: 'acme' } as never)],
    ['limitKey', (client) => client.queues.set('q', { maxRunning: 1, limitKey: 'acme' } as never)],
    ['options', (client) => client.queues.pause('q', 'acme' as never)],
    ['options', (client) => client.queues.reset('q', 7 as never)],
    ['key', (client) => client.queues.getKey('q', '')],
    ['key', (client) => client.queues.setKey('q', '', { maxRunning: 1 })],
    ['key', (client) => client.queues.pauseKey('q', { key: 'acme' } as never)],
    ['key', (client) => client.queues.resumeKey('q', undefined as never)],
    ['key', (client) => client.queues.resetKey('q', null as never)],
    ['limits', (client) => client.queues.setKey('q', 'acme', undefined as never)],
    ['ratePerKey', (client) => client.queues.setKey('q', 'acme', { ratePerKey: {} } as never)],
    ['ifRevision', (client) => client.queues.setKey('q', 'acme', {}, { ifRevision: NaN })],
    ['for', (client) => client.queues.pauseKey('q', 'acme', { for: 1_000 } as never)],
    ['durationMs', (client) => client.queues.pauseKey('q', 'acme', { durationMs: 1_000 } as never)],
    ['options', (client) => client.queues.pauseKey('q', 'acme', 1_000 as never)],
    ['forMs', (client) => client.queues.pauseKey('q', 'acme', { forMs: undefined } as never)],
    ['forMs', (client) => client.queues.pause('q', { forMs: null } as never)],
    ['search', (client) => client.queues.keys('q', { search: 7 } as never)],
    ['key', (client) => client.limits.pause('l', { key: 'acme' } as never)],
    ['limitKey', (client) => client.limits.delete('l', { limitKey: 'acme' } as never)],
    ['key', (client) => client.limits.pauseKey('l', '')],
    ['queues', (client) => client.limits.set('l', { queues: 'mail' } as never)],
    ['fair', (client) => client.limits.set('l', { queues: ['mail'], fair: true } as never)],
    ['queue', (client) => client.queues.pause(undefined as never)],
    ['ttlMs', (client) => client.access.createToken({ role: 'reader', ttlMs: undefined })],
    ['queues', (client) => client.access.createToken({ role: 'reader', queues: undefined })],
    ['certificate', (client) => client.inviteMember(0, { certificate: undefined } as never)],
    ['key', (client) => client.backup(undefined).next()],
    ['evictAfter', (client) => client.setWorkerScheduling('w', { scheduling: 'draining', evictAfter: 1 } as never)],
    ['cron', (client) => client.schedules.set('s', { cron: undefined, job: { exec } })],
    ['spec', (client) => client.schedules.set('s', undefined as never)],
    ['corn', (client) => client.schedules.set('s', { corn: '@daily', job: { exec } } as never)],
    ['timeZone', (client) => client.schedules.set('s', { ...every, timeZone: 'UTC' })],
    ['dst', (client) => client.schedules.set('s', { dst: 'once', job: { exec } } as never)],
    ['cron', (client) => client.schedules.set('s', { ...every, cron: '@daily' })],
    ['timing.timeZone', (client) => client.schedules.set('s', { everyMs: 1, timeZone: 'UTC', job: { exec } })],
    ['job', (client) => client.schedules.set('s', { timing: every.timing } as never)],
    ['job.prioritty', (client) => client.schedules.set('s', { ...every, job: { exec, prioritty: 1 } } as never)],
    ['overlapp', (client) => client.schedules.set('s', { ...every, overlapp: 'skip' } as never)],
    [
      'timing.timezone',
      (client) => client.schedules.set('s', { ...every, timing: { cron: 'x', timezone: 'x' } } as never),
    ],
  ])('is refused by the name of the field: %s', async (field, call) => {
    const error: unknown = await call(client).catch((caught: unknown) => caught);
    expect(error).toMatchObject({ facts: { code: 'invalidArgument', violations: [{ field }] } });
    expect((error as Error).message).toContain(`${field} `);
  });

  it.each<[string, (client: SynodClient) => Promise<unknown>]>([
    ['write delayMs', (client) => client.submit({ exec, delay: 5 } as never)],
    ['write delayMs', (client) => client.change('j', { delay: 5 } as never)],
    ['write runAtMs', (client) => client.submitMany([{ exec, runAt: 5 } as never])],
    ['write initialMs', (client) => client.submit({ exec, retry: { initial: 5 } } as never)],
    ['write startToCloseTimeoutMs', (client) => client.submit({ exec, timeout: 5 } as never)],
    ['write retry: { maxAttempts }', (client) => client.submit({ exec, retries: 5 } as never)],
    ['client.submit(spec, { idempotencyKey })', (client) => client.submit({ exec, idempotencyKey: 'k' } as never)],
    ['delayMs is a whole number', (client) => client.change('j', { delayMs: -1 })],
  ])('gets the hint: %s', async (hint, call) => {
    await expect(call(client)).rejects.toThrow(hint);
  });
});

describe.each([
  ['a client', client],
  ['a test client', new TestClient()],
])('%s', (_name, client) => {
  const job = { handler: { handler: 'mail' } };

  it.each<[string, () => Promise<unknown>]>([
    ['set delayMs in the job', () => client.submit(job, { delayMs: 5 } as never)],
    ['set uniqueKey in the job', () => client.submitMany([job], { uniqueKey: 'k' } as never)],
    ['set delayMs in the job', () => client.run(job, { delay: 5 } as never)],
    ['argument 2 would be ignored', () => client.submitter().submit(...([job, { delayMs: 5 }] as unknown as [never]))],
    ['dryRun is not an option', () => client.bulk.delete({ jobIds: ['j'] }, { dryRun: true } as never)],
    ['write timeoutMs', () => client.wait('j', { timeout: 5 } as never)],
    ['jobId is missing', () => client.cancel(undefined as never)],
    ['jobId must be a string', () => client.get({ jobId: 'j' } as never)],
    ['options must be an object', () => client.cancel('j', 'too late' as never)],
    ['write { signal }', () => client.wait('j', AbortSignal.abort() as never)],
    ['dryRun must be true or false', () => client.retry('j', { dryRun: 'false' } as never)],
    ['param is not an option', () => client.schedules.trigger('s', { param: {} } as never)],
  ])('rejects a setting that it would not obey: %s (%#)', async (message, call) => {
    await expect(call()).rejects.toThrow(message);
  });

  it('throws for an unknown option of an iterator', () => {
    expect(() => client.logs('j', { folow: true } as never)).toThrow('folow is not an option');
  });
});

describe('settings after the last argument', () => {
  const mail = defineHandler('mail');
  const callWith = (method: unknown, ...given: unknown[]) => (method as (...given: unknown[]) => unknown)(...given);

  it('are refused by a definition', () => {
    expect(() => callWith(mail.job.bind(mail), 1, {}, { delayMs: 5 })).toThrow('argument 3 would be ignored');
    expect(() => callWith(mail.handler.bind(mail), () => 1, { queue: 'a' })).toThrow('argument 2 would be ignored');
  });

  it.each([
    ['call', ['send', mail.job()]],
    ['callAll', ['send', [mail.job()]]],
    ['start', ['send', mail.job()]],
    ['restart', [2]],
  ] as const)("are refused by a context's %s, also behind a middleware", async (method, given) => {
    const caller = defineHandler('caller');
    const handler = caller.handler((context) => callWith(context[method], ...given, { delayMs: 5 }));
    const testClient = new TestClient({ handlers: [handler], middleware: [(_context, next) => next()] });
    await expect(testClient.run(caller.job())).rejects.toThrow(`would be ignored, because ${method} takes only`);
  });

  it('are not seen in the index and the array that `map` passes', () => {
    expect(['a', 'b'].map(mail.job.bind(mail) as never)).toEqual([mail.job('a'), mail.job('b')]);
  });
});

it('an integer serves as an idempotency key', async () => {
  const testClient = new TestClient();
  const submit = () => testClient.submit({ handler: { handler: 'mail' } }, { idempotencyKey: 42 as never });
  const { jobId } = await submit();
  expect(await submit()).toEqual({ jobId, replayed: true });
});

it('a client refuses an unknown option, also among those for its security', () => {
  expect(() => new SynodClient({ deadline: 5 } as never)).toThrow('write deadlineMs');
  expect(() => new SynodClient({ security: { caFile: 'ca.pem' } } as never)).toThrow('caFile is not an option');
});

describe('a refusal shows the type of the wrong value', () => {
  it.each<[object, string]>([
    [{ delayMs: '1500' }, "not the string '1500'"],
    [{ delayMs: 1_500n }, 'not 1500n'],
    [{ delayMs: [1_500] }, 'not [ 1500 ]'],
    [{ delayMs: Object.create(null) as object }, 'not [Object: null prototype] {}'],
    [{ retry: 3n }, 'not 3n'],
    [{ retry: NaN }, 'not NaN'],
    [{ exec: { command: 'ls', args: new Set(['-l']) } }, "not Set(1) { '-l' }"],
    [{ exec: { command: 'ls', args: 'x'.repeat(1_000) } }, `not the string '${'x'.repeat(99)}…`],
  ])('in the options of a job (%#)', async (options, ending) => {
    const submitted = client.submit({ exec: { command: 'true' }, ...options });
    await expect(submitted).rejects.toMatchObject({ code: 'invalidArgument' });
    await expect(submitted).rejects.toThrow(ending);
  });

  it.each(['capacity', 'maxBlockedMs'])('in the option %s of a worker', (option) => {
    expect(() => new SynodWorker({ handlers: { work: () => 1 }, [option]: '4' })).toThrow("not the string '4'");
  });
});
