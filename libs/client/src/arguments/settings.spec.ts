import { runInNewContext } from 'node:vm';
import { SynodClient } from '../client.js';
import { specToWire } from '../convert/spec.js';
import { container } from '../specs/container.js';
import { script } from '../specs/script.js';
import { waitForRun, workflow } from '../specs/workflow.js';
import { TestClient } from '../testing.js';
import { defineHandler } from '../worker/handlers/define-handler.js';
import { SynodWorker } from '../worker/worker.js';

const client = new SynodClient({ addresses: ['127.0.0.1:1'] });
afterAll(() => client.close());

const mail = defineHandler('mail');
const exec = { command: 'true' };
const handlers = { echo: () => 1 };

/** Like Temporal's classes, which Node 20 lacks, this class shows its content only through getters. */
class Span {
  readonly #hours = 1;

  get hours(): number {
    return this.#hours;
  }
}

const NOT_SETTINGS: [string, unknown][] = [
  ['is an instance of Date', new Date()],
  ['is an instance of Date', runInNewContext('new Date()')],
  ['is an instance of Map', new Map([['delayMs', 5]])],
  ['is a promise', Promise.resolve({ delayMs: 5 })],
  ['is an instance of Span', new Span()],
];

const temporal = Reflect.get(globalThis, 'Temporal') as { Duration: { from(text: string): unknown } } | undefined;
if (temporal) NOT_SETTINGS.push(['is an instance of Duration', temporal.Duration.from('PT1H')]);

const CALLS: Readonly<Record<string, (given: never) => unknown>> = {
  job: (given) => mail.job(1, given),
  defineHandler: (given) => defineHandler('mail', given),
  retry: (given) => specToWire(mail.job(1, { retry: given })),
  workflow: (given) => workflow(given),
  'workflow.job': (given) => workflow().step('a', { exec }).job(given),
  'workflow.step': (given) => workflow().step('a', { exec }, given),
  waitForRun: (given) => waitForRun('nightly', given),
  script: (given) => script('true', given),
  container: (given) => container('alpine', given),
  submit: (given) => client.submit({ exec }, given),
  list: (given) => client.list(given).next(),
  'queues.pause': (given) => client.queues.pause('q', given),
  'queues.set': (given) => client.queues.set('q', given),
  'schedules.set': (given) => client.schedules.set('s', given),
  'schedules.days': (given) => client.schedules.days('s', given),
  'bulk.cancel': (given) => client.bulk.cancel({ filter: given }),
  SynodClient: (given) => new SynodClient(given),
  security: (given) => new SynodClient({ security: given }),
  stop: (given) => new SynodWorker({ handlers }).stop(given),
};

describe.each(NOT_SETTINGS)('a value that %s (%#)', (problem, value) => {
  it.each(Object.entries(CALLS))('is refused as the settings of %s', async (_name, call) => {
    const called = (async () => await call(value as never))();
    await expect(called).rejects.toMatchObject({ code: 'invalidArgument' });
    await expect(called).rejects.toThrow(problem);
  });

  it.each(['step', 'waitForSignal', 'receive'] as const)('is refused as the options of %s', async (method) => {
    const given = value as never;
    const handler = mail.handler(({ step, waitForSignal, receive }): Promise<unknown> => {
      if (method === 'step') return step('a', () => 1, given);
      return method === 'receive' ? receive('a', given) : waitForSignal('a', given);
    });
    await expect(new TestClient({ handlers: [handler] }).run(mail.job())).rejects.toThrow(problem);
  });
});

it.each<[string, (given: never) => unknown]>([
  ['labels', (labels) => new SynodWorker({ handlers, labels })],
  ['resources', (resources) => new SynodWorker({ handlers, resources })],
  ['needs', (needs) => workflow().step('a', { exec }, { needs })],
  ['with', (given) => workflow().step('a', workflow().step('b', { exec }), { with: given })],
])('a Map is refused as the option %s, where it would be empty', (name, call) => {
  expect(() => call(new Map([['a', 'b']]) as never)).toThrow(`${name} is an instance of Map`);
});

it("a promise is refused as a job's labels", () => {
  expect(() => specToWire({ exec, labels: Promise.resolve({}) as never })).toThrow('labels is a promise');
});

class Config {
  get isProduction(): boolean {
    return true;
  }

  get [Symbol.toStringTag](): string {
    return 'Config';
  }
}

function withGetters(fields: object): object {
  class Options {}
  for (const [name, value] of Object.entries(fields)) {
    Object.defineProperty(Options.prototype, name, { get: (): unknown => value });
  }
  return new Options();
}

describe.each<[string, (fields: object) => unknown]>([
  ['the own fields of an instance with other getters', (fields) => Object.assign(new Config(), fields)],
  ['the getters of an instance', withGetters],
  ['inherited fields', (fields) => Object.create(fields) as unknown],
  ['an object without a prototype', (fields) => Object.assign(Object.create(null) as object, fields)],
  ['an object of another context', (fields) => Object.assign(runInNewContext('({})') as object, fields)],
])('settings in %s', (_name, create) => {
  const settings = (fields: object) => create(fields) as never;

  it('are obeyed by definitions and builders', () => {
    expect(mail.job(1, settings({ delayMs: 5 }))).toEqual(mail.job(1, { delayMs: 5 }));
    expect(defineHandler('mail', settings({ queue: 'slow' })).job()).toMatchObject({ queue: 'slow' });
    const flow = workflow(settings({ cwd: '/srv' })).step('a', { exec }, settings({ allowFailure: true }));
    expect(flow.job().workflow).toMatchObject({ cwd: '/srv', steps: [{ allowFailure: true }] });
  });

  it('are obeyed in a hand-written job', () => {
    const handler = { handler: 'mail', json: 1 };
    const spec = settings({ handler: settings(handler), delayMs: 5, retry: settings({ maxAttempts: 2 }) });
    expect(specToWire(spec)).toEqual(specToWire({ handler, delayMs: 5, retry: { maxAttempts: 2 } }));
  });

  it('are obeyed by a call', async () => {
    const aborted = client.submit({ exec }, settings({ signal: AbortSignal.abort() }));
    await expect(aborted).rejects.toMatchObject({ code: 'cancelled' });
  });

  it('are checked like those of a plain object', async () => {
    await expect(client.retry('j', settings({ dryRun: 'no' }))).rejects.toThrow('dryRun must be true or false');
    const filter = settings({ queue: 'q', handler: undefined });
    await expect(client.bulk.cancel({ filter })).rejects.toThrow('filter.handler is empty or undefined');
  });
});

it('an inherited option with an unknown name is refused', async () => {
  await expect(client.wait('j', Object.create({ timeout: 5 }) as never)).rejects.toThrow('write timeoutMs');
});

it('an instance that has methods and no options counts as no options', () => {
  class Options {
    describe(): string {
      return 'none';
    }
  }
  expect(mail.job(1, new Options() as never)).toEqual(mail.job(1));
});
