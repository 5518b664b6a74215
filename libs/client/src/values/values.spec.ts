import { runInNewContext } from 'node:vm';
import { z } from 'zod';
import type { Calls } from '../connection/calls.js';
import { specToWire } from '../convert/spec.js';
import { signalJob } from '../jobs/signals.js';
import { TestClient } from '../testing.js';
import { defineHandler } from '../worker/handlers/define-handler.js';
import { parseEarlierResults } from '../worker/handlers/earlier-results.js';
import { roundedNumbersIn } from './rounded-numbers.js';
import { collectWarnings } from './warnings.spec-support.js';

const warnings = collectWarnings();
const containing = (text: string): unknown => expect.stringContaining(text);

describe('a payload that JSON changes', () => {
  it('is still sent, with one warning that names the field and the remedy', () => {
    const tag = defineHandler('tag');
    for (const id of [1, 2]) {
      const { handler } = tag.job({ rows: [{ tags: new Set([id]) }, { tags: new Set([id]) }] });
      expect(handler.json).toEqual({ rows: [{ tags: {} }, { tags: {} }] });
    }
    expect(warnings).toEqual([
      'SYNOD_VALUE_CHANGED: payload.rows[0].tags of the handler tag is an instance of Set, and arrives as {}: ' +
        'send an array, such as [...set]',
    ]);
  });

  it('causes only a few warnings if its keys are data', () => {
    const seen = defineHandler('seen');
    for (let user = 0; user < 100; user += 1) seen.job({ [`user${user}`]: new Date(0) });
    expect(warnings).toHaveLength(10);
  });

  it('causes a warning only for the fields that the schema does not restore', () => {
    const payload = z.object({ at: z.coerce.date(), year: z.coerce.date().transform(Number), more: z.unknown() });
    defineHandler('restored', { payload }).job({ at: new Date(0), year: new Date(0), more: new Date(0) });
    expect(warnings).toEqual([containing('SYNOD_VALUE_CONVERTED: payload.more of the handler restored is a Date')]);
  });

  it('is refused at once if JSON cannot hold it', () => {
    const cycle: Record<string, unknown> = {};
    cycle['parent'] = cycle;
    // Node names the field, and Bun doesn't.
    expect(() => defineHandler('a').job(cycle)).toThrow(/^payload can't be written as JSON: [^]*('parent'|cyclic)/);
    expect(() => defineHandler('a').job({ ids: [1, 2n] })).toThrow('payload.ids[1] is a bigint: send it as a string');
  });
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

it('a schema that drops a field causes a warning, and one that renames, defaults or converts fields does not', () => {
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

it('the data of a signal is checked like a payload', async () => {
  const calls = { write: () => Promise.reject(new Error('sent')) } as unknown as Calls;
  await expect(signalJob(calls, 'j1.approve', '', { data: { limit: NaN } })).rejects.toThrow('sent');
  expect(warnings).toEqual([containing('data.limit of the signal for the step approve is NaN')]);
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
    ['1234567890123456789', [[]]],
    ['{"a\\"": [1, {"b": "]"}, -9007199254740993], "c": 1e999}', [['a"', 2], ['c']]],
    ['[0.1234567890123456789, 1e-999]', [[0], [1]]],
    ['[9007199254740991, 100000000000000000000, 0.10000000000000001, 1.500000000000000000000, 1e+300]', []],
    ['{"id": "1234567890123456789", "note": "ids: 1234567890123456789"}', []],
  ])('is found in %s at %j', (json, paths) => {
    expect(roundedNumbersIn(json)).toEqual(paths);
  });

  it('causes a warning in a payload, whose exact text the handler gets', async () => {
    const text = '{"id": 1234567890123456789}';
    const exact = defineHandler('exact').handler(({ payloadText }) => payloadText);
    const job = { handler: { handler: 'exact', payload: Buffer.from(text) } };
    await expect(new TestClient({ handlers: [exact] }).run(job)).resolves.toBe(text);
    expect(warnings).toEqual([expect.stringMatching(/^SYNOD_NUMBER_ROUNDED: payload\.id .* context\.payloadText$/)]);
  });

  it('causes a warning for the caller that reads it in a result', async () => {
    const id = () => Buffer.from('{"id": 1234567890123456789}');
    await new TestClient({ handlers: { id } }).run({ handler: { handler: 'id' } });
    expect(warnings).toEqual([containing('SYNOD_NUMBER_ROUNDED: result.id of the handler id')]);
  });

  it('causes a warning in the result of an earlier step only when the handler reads that result', () => {
    const results = parseEarlierResults({ find: '{"id": 1234567890123456789}', count: '3' });
    expect([results['count'], warnings]).toEqual([3, []]);
    expect(results['find']).toHaveProperty('id');
    expect(warnings).toEqual([expect.stringMatching(/result\.id of the step find .* context\.resultTexts$/)]);
  });
});

it.each([
  ['uniqueKey', { exec: { command: 'a' }, uniqueKey: { id: 1 } }],
  ['labels', { exec: { command: 'a' }, labels: new Map([['a', 'b']]) }],
  ['exec.args[]', { exec: { command: 'a', args: [undefined] } }],
  ['handler.payload', { handler: { handler: 'a', payload: { id: 1 } } }],
  ['http.body', { http: { url: new URL('http://example.org/'), body: '{"id": 1}' } }],
])('a value that the field %s cannot hold causes a warning', (field, spec) => {
  specToWire(spec as never);
  expect(warnings).toEqual([containing(`SYNOD_VALUE_CHANGED: ${field} of the request `)]);
});

it.each([
  ['exec.env.A', { exec: { command: 'a', env: { A: '\ud800' } } }],
  ['exec.args[1]', { exec: { command: 'a', args: ['😀', 'caf\udce9'] } }],
  ['uniqueKey', { exec: { command: 'a' }, uniqueKey: '😀'.slice(0, 1) }],
])('half of a surrogate pair in the field %s is refused', (field, spec) => {
  expect(() => specToWire(spec)).toThrow(`${field} is not valid Unicode`);
});
