import { randomUUID } from 'node:crypto';
import { runInNewContext } from 'node:vm';
import type { WireCalledJob } from '@synod/wire';
import { z } from 'zod';
import { specToWire } from '../convert/spec.js';
import { workflow } from '../specs/workflow.js';
import { snapshotOf } from '../submit/job-options.js';
import { TestClient } from '../testing.js';
import { fingerprintOf, fingerprintsOf } from '../worker/durable/call-matching.js';
import { defineHandler } from '../worker/handlers/define-handler.js';
import { parseEarlierResults } from '../worker/handlers/earlier-results.js';
import { parseJson } from './read-json.js';
import { collectWarnings } from './warnings.spec-support.js';

const warnings = collectWarnings();
const containing = (text: string): unknown => expect.stringContaining(text);

class Account {
  readonly currency = 'EUR';
  readonly #cents: number;

  constructor(cents: number) {
    this.#cents = cents;
  }

  get cents(): number {
    return this.#cents;
  }
}

class Money {
  readonly #cents = 250;

  get cents(): number {
    return this.#cents;
  }
}

class Point {
  readonly isOrigin = () => this.x === 0;

  constructor(readonly x: number) {}

  moved(): Point {
    return new Point(this.x + 1);
  }
}

const ID = 1234567890123456789n;

/** Node 20 has neither of these. */
const rawJson = Reflect.get(JSON, 'rawJSON') as ((literal: string) => unknown) | undefined;
const Suppressed = Reflect.get(globalThis, 'SuppressedError') as (new (...given: unknown[]) => Error) | undefined;

class Cart extends Map<string, number> {
  readonly owner = 'ann';
}

class Tags extends Set<string> {
  readonly owner = 'ann';
}

class Counts extends Map<string, number> {
  readonly initial = () => 0;
}

const WHOLE_VALUES: [string, unknown, unknown][] = [
  ['a Set', new Set(['ann', new Set([1])]), ['ann', [1]]],
  [
    'a Map',
    new Map<unknown, unknown>([
      ['a', new Date(0)],
      [7, 1],
    ]),
    { a: '1970-01-01T00:00:00.000Z', 7: 1 },
  ],
  ['a typed array', [Float64Array.of(0.5), BigInt64Array.of(ID)], [[0.5], [ID]]],
  ['an ArrayBuffer', Uint8Array.of(1, 2).buffer, [1, 2]],
  ['a RegExp', /a+/g, '/a+/g'],
  ['an Error', Object.assign(new RangeError('far'), { code: 7 }), { name: 'RangeError', message: 'far', code: 7 }],
  [
    'an AggregateError with a cause',
    new AggregateError([new TypeError('a')], 'all', { cause: new Error('b', { cause: ID }) }),
    {
      name: 'AggregateError',
      message: 'all',
      errors: [{ name: 'TypeError', message: 'a' }],
      cause: { name: 'Error', message: 'b', cause: ID },
    },
  ],
  ['a subclass of Map without data of its own', new Counts([['a', 1]]), { a: 1 }],
  ['a boxed string', Object('ab'), 'ab'],
  ['an object that only looks like raw JSON', { rawJSON: '1e999' }, { rawJSON: '1e999' }],
  ['an instance with public fields', new Point(1), { x: 1 }],
  ['an object with a hook under a symbol', { id: 1, [Symbol('inspect')]: () => '' }, { id: 1 }],
  ['a bigint', [ID, -ID, 5n, 10n ** 400n], [ID, -ID, 5, 10n ** 400n]],
  ['a number beyond 2^53', [Number(ID), 1e20, 2 ** 53], [Number(ID), 1e20, 2 ** 53]],
];

if (rawJson) {
  const literals = ['9007199254740993', '1.10', '"text"', 'null'];
  WHOLE_VALUES.push(['raw JSON', literals.map(rawJson), [9007199254740993n, 1.1, 'text', null]]);
}
if (Suppressed) {
  WHOLE_VALUES.push([
    'a SuppressedError',
    new Suppressed(new Error('close'), new Error('write'), 'both'),
    {
      name: 'SuppressedError',
      message: 'both',
      error: { name: 'Error', message: 'close' },
      suppressed: { name: 'Error', message: 'write' },
    },
  ]);
}

describe.each(WHOLE_VALUES)('%s', (_name, value, arrived) => {
  it('arrives with its content in a payload, a result and the result of a step', async () => {
    const seen: unknown[] = [];
    const relay = defineHandler<{ value: unknown }>('relay');
    const handler = relay.handler(async ({ payload, step }) => {
      seen.push(payload.value, await step('load', () => value));
      return { own: value, sentOn: payload.value };
    });
    const result = await new TestClient({ handlers: [handler], interruptSteps: true }).run(relay.job({ value }));
    expect(seen.slice(-2)).toEqual([arrived, arrived]);
    expect({ result, warnings }).toEqual({ result: { own: arrived, sentOn: arrived }, warnings: [] });
  });
});

const LOSSY_VALUES: [string, unknown][] = [
  ['is NaN or infinite', -Infinity],
  ['is an invalid Date', new Date(NaN)],
  ['is a function', Math.round],
  ['is a promise', Promise.resolve(1)],
  ['is an instance of Money', new Money()],
  ['has a symbol as a key', { [Symbol('greaterThan')]: 5 }],
  ['is an instance of WeakMap', new WeakMap()],
  ['is an instance of URLSearchParams', new URLSearchParams('a=1')],
  ['is a Map whose keys', new Map([[{ id: 1 }, 'a']])],
  [
    'is a Map whose keys',
    new Map<unknown, string>([
      [1, 'a'],
      ['1', 'b'],
    ]),
  ],
  ['is an array with a property', Object.assign([1], { total: 1 })],
  ['is an instance of Cart with a field', new Cart([['tea', 1]])],
  ['is an instance of Tags with a field', new Tags(['new'])],
  ['is an instance of Float64Array with a field', Object.assign(Float64Array.of(1), { unit: 'kg' })],
  ['is an instance of RegExp with a field', Object.assign(/a/, { label: 'letter' })],
];

describe.each(LOSSY_VALUES)('a value that %s (%#)', (problem, value) => {
  it('is refused in a payload, a signal, a message and an item', async () => {
    const client = new TestClient();
    const data = { rows: new Set([value]) };
    expect(() => defineHandler('a').job(data)).toThrow(`payload.rows[0] ${problem}`);
    await expect(client.submit({ handler: { handler: 'a', json: data } })).rejects.toThrow(problem);
    await expect(client.signal('j1.approve', { data })).rejects.toThrow(`data.rows[0] ${problem}`);
    await expect(client.send('j1', 'topic', data)).rejects.toThrow(`data.rows[0] ${problem}`);
    expect(() => workflow().step('each', { exec: { command: 'a' } }, { forEach: [data] })).toThrow(problem);
  });

  it('causes a warning in a result, and does not fail the job', async () => {
    const report = defineHandler(`report-${randomUUID()}`);
    const client = new TestClient({ handlers: [report.handler(() => ({ value, total: 1 }))] });
    expect(await client.run(report.job())).toMatchObject({ total: 1 });
    expect(warnings).toEqual([
      containing(`SYNOD_VALUE_CHANGED: result.value of the handler ${report.name} ${problem}`),
    ]);
  });
});

(rawJson ? it : it.skip).each(['0.1234567890123456789', '1e999'])(
  'the raw JSON %s, which JavaScript would round, is refused in a payload and does not fail a result',
  async (literal) => {
    const share = rawJson?.(literal);
    const report = defineHandler(`report-${randomUUID()}`);
    expect(() => report.job({ share })).toThrow('payload.share is raw JSON with more digits');
    const client = new TestClient({ handlers: [report.handler(() => ({ share, total: 1 }))] });
    expect(await client.run(report.job())).toMatchObject({ total: 1 });
    expect(warnings).toContainEqual(containing('SYNOD_VALUE_CHANGED: result.share'));
  },
);

it('the refusal of a secret payload names none of its keys', () => {
  expect(() => defineHandler('a').job({ hunter2: NaN }, { secretPayload: true })).toThrow(/^payload has a part that/);
});

it('an instance with a getter is sent with its public fields, and causes one warning', () => {
  const { json } = defineHandler('a').job([new Account(1), new Account(2)]).handler;
  expect(json).toEqual([{ currency: 'EUR' }, { currency: 'EUR' }]);
  expect(warnings).toEqual([containing('payload[0] is an instance of Account, and arrives without its getters')]);
});

it('an instance causes no warning if the schema takes only its public fields', () => {
  const payload = z.object({ currency: z.string() });
  expect(defineHandler('a', { payload }).job(new Account(1)).handler.json).toEqual({ currency: 'EUR' });
  expect(warnings).toEqual([]);
});

it('a payload that contains itself is refused at once', () => {
  const cycle: Record<string, unknown> = {};
  cycle['parent'] = cycle;
  // Node names the field, and Bun doesn't.
  expect(() => defineHandler('a').job(cycle)).toThrow(/^payload can't be written as JSON: [^]*('parent'|cyclic)/);
  cycle['parent'] = new Set([cycle]);
  expect(() => defineHandler('a').job(cycle)).toThrow('payload contains itself');
});

it('a result with a bigint and an error that contains itself does not fail the job', async () => {
  const failure = new Error('loop');
  Object.defineProperty(failure, 'suppressed', { value: failure });
  const report = defineHandler('cyclic-error');
  const client = new TestClient({ handlers: [report.handler(() => ({ id: ID, failure }))] });
  expect(await client.run(report.job())).toEqual({ id: ID, failure: {} });
  expect(warnings).toEqual([containing('contains itself')]);
});

it("the types of a handler's payload and result are those that arrive", async () => {
  const tag = defineHandler<{ at: Date; tags: Set<string> }, Map<string, bigint>>('tag');
  const handler = tag.handler(({ payload }) => new Map([[payload.at.slice(0, 4) + payload.tags.join(), ID]]));
  const job = tag.job({ at: new Date(0), tags: new Set(['a']) });
  const result: Record<string, number | bigint> = await new TestClient({ handlers: [handler] }).run(job);
  expect(result).toEqual({ '1970a': ID });
});

it('a called job keeps the fingerprint that it got when Sets were sent empty and integers were rounded', () => {
  const tag = defineHandler('tag');
  const jobs = [tag.job({ tags: new Set(['a']), id: ID }), tag.job({ tags: new Set(['b']) })];
  const recorded = [tag.job({ tags: {}, id: Number(ID) }), tag.job({ tags: {} })].map((job) => fingerprintOf(job));
  const stored = recorded.toReversed().map((fingerprint) => ({ fingerprint }) as WireCalledJob);
  expect(fingerprintsOf(jobs, stored)).toEqual(recorded);
  expect(fingerprintsOf(jobs.map(snapshotOf), stored)).toEqual(recorded);
  expect(fingerprintOf(tag.job([ID]))).not.toBe(fingerprintOf(tag.job([ID + 1n])));
});

it('undefined fields, shared objects and objects of another context or without a prototype cause no warning', () => {
  const shared = { id: 1 };
  const foreign: unknown = runInNewContext('({ list: [1] })');
  defineHandler('plain').job({
    absent: undefined,
    twice: [shared, shared],
    foreign,
    bare: Object.create(null) as object,
  });
  expect(warnings).toEqual([]);
});

it('a field that the schema drops causes a warning, and one that it renames, defaults or converts does not', () => {
  const line = z.object({ count: z.number().default(1), price: z.string().transform(Number) });
  const payload = z.object({ old: z.string(), lines: z.array(line) });
  const renaming = payload.transform(({ old, lines }) => ({ renamed: old, lines }));
  const order = defineHandler('order', { payload: renaming });
  order.job({ old: 'a', lines: [{ price: '1.5' }] });
  expect(warnings).toEqual([]);
  const withNote = { price: '1.5', note: 'fragile' };
  order.job({ old: 'a', lines: [withNote] });
  expect(warnings).toEqual([containing('SYNOD_FIELD_DROPPED: payload.lines[0].note of the handler order')]);
});

it('a worker warns of a field that its schema drops, and runs the schema again only for the first such job', async () => {
  const refine = jest.fn(() => true);
  const clean = defineHandler('clean', { payload: z.object({ folder: z.string() }).refine(refine) });
  const client = new TestClient({ handlers: [clean.handler(() => undefined)] });
  for (const folder of ['a', 'b']) await client.run({ handler: { handler: 'clean', json: { folder, dryRun: true } } });
  expect(warnings).toEqual([containing('SYNOD_FIELD_DROPPED: payload.dryRun of the handler clean')]);
  expect(refine).toHaveBeenCalledTimes(3);
});

it.each(['12345', '[1]', '"quoted"', '', null])(
  'a plain handler gets a warning for the result %j, which its caller reads as another value',
  async (result) => {
    const handler = `returns-${Buffer.from(String(result)).toString('hex')}`;
    expect(await new TestClient({ handlers: { [handler]: () => result } }).run({ handler: { handler } })).not.toBe(
      result,
    );
    expect(warnings).toEqual([containing(`result of the handler ${handler} is `)]);
  },
);

it.each(['12 Main Street', '[draft] text', undefined])(
  'a plain handler gets no warning for the result %j',
  async (result) => {
    const client = new TestClient({ handlers: { text: () => result } });
    expect(await client.run({ handler: { handler: 'text' } })).toBe(result);
    expect(warnings).toEqual([]);
  },
);

describe('a number with more digits than JavaScript holds', () => {
  it.each([
    ['1234567890123456789', ID],
    [
      '{"a\\"": [1, {"b": "]"}, -9007199254740993], "c": 1, "c": 2}',
      { 'a"': [1, { b: ']' }, -9007199254740993n], c: 2 },
    ],
    ['[1234567890123456800, 1234567890123456768]', [1234567890123456800n, 1234567890123456768n]],
    ['[9007199254740991, 100000000000000000000, 1.500000000000000000000, 1e+300]', [2 ** 53 - 1, 1e20, 1.5, 1e300]],
    ['{"note": "ids: 1234567890123456789"}', { note: 'ids: 1234567890123456789' }],
  ])('is read exactly from %s', (json, value) => {
    expect(parseJson(json, { name: 'payload', owner: 'a job' })).toEqual(value);
    expect(warnings).toEqual([]);
  });

  it('is a bigint in the result of an earlier step', () => {
    expect(parseEarlierResults({ find: '{"id": 1234567890123456789}' })).toEqual({ find: { id: ID } });
  });

  it('causes a warning if it is a fraction, whose exact text the handler gets', async () => {
    const text = '{"share": 0.1234567890123456789}';
    const exact = defineHandler('exact').handler(({ payloadText }) => payloadText);
    const job = { handler: { handler: 'exact', payload: Buffer.from(text) } };
    await expect(new TestClient({ handlers: [exact] }).run(job)).resolves.toBe(text);
    expect(warnings).toEqual([containing('SYNOD_NUMBER_ROUNDED: payload of a job')]);
  });
});

it.each([
  ['uniqueKey', { exec: { command: 'a' }, uniqueKey: { id: 1 } }],
  ['labels', { exec: { command: 'a' }, labels: new Map([['a', 'b']]) }],
  ['exec.args[0]', { exec: { command: 'a', args: [undefined] } }],
  ['handler.payload', { handler: { handler: 'a', payload: { id: 1 } } }],
  ['handler.payload', { handler: { handler: 'a', payload: 'ping' } }],
  ['exec.env', { exec: { command: 'a', env: ['A=1'] } }],
  ['broadcast', { exec: { command: 'a' }, broadcast: 'false' }],
  ['http.body', { http: { url: new URL('http://example.org/'), body: '{"id": 1}' } }],
])('a value that the field %s cannot hold is refused', (field, spec) => {
  expect(() => specToWire(spec as never)).toThrow(`${field} `);
});

it.each([
  ['exec.env.A', { exec: { command: 'a', env: { A: '\ud800' } } }],
  ['exec.args[1]', { exec: { command: 'a', args: ['😀', 'caf\udce9'] } }],
  ['uniqueKey', { exec: { command: 'a' }, uniqueKey: '😀'.slice(0, 1) }],
])('half of a surrogate pair in the field %s is refused', (field, spec) => {
  expect(() => specToWire(spec)).toThrow(`${field} is not valid Unicode`);
});
