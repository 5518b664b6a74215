import { fromJSON } from '@grpc/proto-loader';
import type { MessageTypeDefinition } from '@grpc/proto-loader';
import fc from 'fast-check';
import { descriptor, loaderOptions } from '../generated/descriptor.js';
import { EMPTY_MESSAGES } from '../generated/empty_messages.js';
import { loadWire } from '../load.js';
import { enumNumbers, messageShape } from '../schema.js';
import type { FieldShape } from '../schema.js';
import { decode } from './decode.js';
import { encode } from './encode.js';
import { layoutOf } from './layout.js';

type Codec = MessageTypeDefinition<unknown, object>;

const loaded = fromJSON(descriptor, loaderOptions);
const loaderCodec = (message: string) => loaded[`synod.v1.${message}`] as Codec;
const wireCodec = (message: string) => loadWire().definition[`synod.v1.${message}`] as Codec;

const text = fc.oneof(fc.string(), fc.string({ unit: 'grapheme' }), fc.string({ minLength: 120, maxLength: 140 }));
const SCALARS: Readonly<Record<string, fc.Arbitrary<unknown>>> = {
  string: text,
  bytes: fc.uint8Array(),
  bool: fc.boolean(),
  double: fc.double({ noNaN: true }),
  uint32: fc.oneof(fc.nat(300), fc.integer({ min: 0, max: 2 ** 32 - 1 })),
  int32: fc.integer(),
  sint32: fc.integer(),
  uint64: fc.oneof(fc.nat(), fc.maxSafeNat(), fc.bigInt(0n, 2n ** 64n - 1n).map(String), fc.nat().map(String)),
  int64: fc.oneof(fc.integer(), fc.maxSafeInteger(), fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map(String)),
};

/** Messages with values of the right types, and with at most one member of each oneof. */
function ordinary(message: string, depth: number): fc.Arbitrary<Record<string, unknown>> {
  const { fields, alternatives } = messageShape(message);
  const possible = fields.filter(({ kind, type }) =>
    kind === 'scalar' ? type in SCALARS : kind === 'enum' || depth > 0,
  );
  const contents = Object.fromEntries(possible.map((field) => [field.name, contentOf(field, depth)]));
  return fc.record(contents, { requiredKeys: [] }).map((value) => {
    const surplus = alternatives.flatMap((names) => names.filter((name) => name in value).slice(1));
    return Object.fromEntries(Object.entries(value).filter(([name]) => !surplus.includes(name)));
  });
}

function contentOf(field: FieldShape, depth: number): fc.Arbitrary<unknown> {
  const value = valueOf(field, depth);
  const key = text.filter((name) => name !== '__proto__');
  if (field.isMap) return fc.dictionary(key, value, { maxKeys: 2 });
  return field.repeated ? fc.array(value, { maxLength: 2 }) : value;
}

function valueOf({ kind, type }: FieldShape, depth: number): fc.Arbitrary<unknown> {
  if (kind === 'message') return ordinary(type, depth - 1);
  if (kind === 'enum') return fc.constantFrom(...Object.keys(enumNumbers(type)));
  return SCALARS[type] as fc.Arbitrary<unknown>;
}

/** Returns what a conversion gives, as text that shows the order of properties, or else its error. */
function outcomeOf(convert: () => unknown): string {
  try {
    return JSON.stringify(convert());
  } catch (error) {
    return String(error);
  }
}

describe('the direct codec', () => {
  it('converts ordinary values of every message by itself, exactly as the loader does', () => {
    for (const message of Object.keys(EMPTY_MESSAGES)) {
      const { serialize, deserialize } = loaderCodec(message);
      for (const value of [{}, ...fc.sample(ordinary(message, 1), { seed: 1, numRuns: 5 })]) {
        const bytes = serialize(value);
        expect(encode(layoutOf(message), value).toString('hex')).toBe(bytes.toString('hex'));
        expect(JSON.stringify(decode(layoutOf(message), bytes))).toBe(JSON.stringify(deserialize(bytes)));
      }
    }
  });

  it('encodes messages that outgrow its first buffer at any field', () => {
    for (let size = 32_700; size < 32_780; size += 1) {
      const handler = { handler: 'größe', payload: Buffer.alloc(size, size) };
      const request = { specs: [{ name: 'x'.repeat(100_000) }, { name: 'a', priority: -1, handler }] };
      const expected = loaderCodec('SubmitJobsRequest').serialize(request);
      expect(encode(layoutOf('SubmitJobsRequest'), request).equals(expected)).toBe(true);
    }
  });

  it('gives the bytes or the error of the loader for a value of the wrong type', () => {
    const unusual = [-1, -1.5, 1.5, 2 ** 53, 2 ** 70, Number.NaN, '', '1.5', '-1', 'AQID', true, 7n, [], [null], {}];
    for (const message of ['JobSpec', 'Job', 'HandlerTask', 'RetryPolicy', 'JobFilter']) {
      const values = messageShape(message).fields.flatMap(({ name }) => unusual.map((value) => ({ [name]: value })));
      for (const value of [...values, null, [], 'text']) {
        const expected = outcomeOf(() => loaderCodec(message).serialize(value));
        expect(outcomeOf(() => wireCodec(message).serialize(value))).toBe(expected);
      }
    }
  });

  it('gives the message or the error of the loader for damaged bytes', () => {
    const { serialize, deserialize } = loaderCodec('Job');
    const damage = fc.record({ value: ordinary('Job', 2), at: fc.nat(), byte: fc.nat(255), isCut: fc.boolean() });
    for (const { value, at, byte, isCut } of fc.sample(damage, { seed: 1, numRuns: 150 })) {
      const whole = serialize(value);
      whole[at % whole.length] = byte;
      const bytes = isCut ? whole.subarray(0, (at % whole.length) + 1) : whole;
      const comparable = (codec: Pick<Codec, 'deserialize'>) => outcomeOf(() => serialize(codec.deserialize(bytes)));
      expect(comparable(wireCodec('Job'))).toBe(comparable({ deserialize }));
    }
  });

  it.each([
    ['an unknown field', Buffer.from([0xf8, 0x7f, 1])],
    ['two members of a oneof', loaderCodec('JobSpec').serialize({ exec: {}, handler: {} })],
    ['a key named __proto__', loaderCodec('JobSpec').serialize(JSON.parse('{"labels": {"__proto__": "x"}}'))],
  ])('decodes %s as the loader does', (_, bytes) => {
    const expected = outcomeOf(() => loaderCodec('JobSpec').deserialize(bytes));
    expect(outcomeOf(() => wireCodec('JobSpec').deserialize(bytes))).toBe(expected);
  });

  it('refuses a message that holds itself, as the loader does', () => {
    const spec: Record<string, unknown> = {};
    spec['workflow'] = { steps: [{ job: spec }] };
    expect(() => wireCodec('JobSpec').serialize(spec)).toThrow('maximum nesting depth exceeded');
  });
});
