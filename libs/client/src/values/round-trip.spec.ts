import { isDeepStrictEqual } from 'node:util';
import { SeededRandom } from '@synod/testkit';
import { z } from 'zod';
import { SynodClientError } from '../errors.js';
import { TestClient } from '../testing.js';
import { defineHandler } from '../worker/handlers/define-handler.js';
import { workflow } from '../specs/workflow.js';
import { parseJson } from './read-json.js';
import { collectWarnings } from './warnings.spec-support.js';

const SEED = 55;
const VALUES_PER_TEST = 100;

/** A generated type. Each call of `create` with an equally seeded generator returns an equal value. */
interface Type {
  readonly schema: z.ZodType;
  readonly create: (random: SeededRandom) => unknown;
}

class Account {
  readonly #cents: number;

  constructor(cents: number) {
    this.#cents = cents;
  }

  get cents(): number {
    return this.#cents;
  }
}

const TEXTS = ['', '007', '42', 'null', 'Zoë 😀', '"quoted" \\ \n\0', '\ud800', '[1234567890123456789]'];
const NUMBERS = [0, -0, 1, -7, 0.1 + 0.2, 1e-7, 5e-324, 1e20, 1e21, Number.MAX_VALUE, Number.MAX_SAFE_INTEGER];
const KEYS = ['id', 'to', '', 'a b', 'json', 'length', 'é'];

const ORDINARY: readonly Type[] = [
  { schema: z.string(), create: (random) => random.pick(TEXTS) },
  { schema: z.number(), create: (random) => random.pick(NUMBERS) },
  { schema: z.number(), create: (random) => random.between(-1, 1) * 10 ** random.integer(-12, 12) },
  { schema: z.bigint(), create: (random) => 2n ** 70n + BigInt(random.nextUint32()) },
  { schema: z.boolean(), create: (random) => random.chance(0.5) },
  { schema: z.null(), create: () => null },
];

const LOSSY: readonly Type[] = [
  { schema: z.object({ id: z.number() }), create: () => ({ id: 1, notInSchema: true }) },
  ...[
    () => new Account(250),
    () => NaN,
    () => -Infinity,
    () => Object.assign([1], { total: 1 }),
    () => ({ rows: Promise.resolve(1) }),
    () => ({ round: Math.round }),
    () => ({ [Symbol.for('kind')]: 1 }),
    () => Object.create({ inherited: 1 }) as unknown,
  ].map((create) => ({ schema: z.unknown(), create })),
];

function typeOf(random: SeededRandom, leaves: readonly Type[], depth = 0): Type {
  const inner = () => typeOf(random, leaves, depth + 1);
  const shape = depth === 3 ? 'leaf' : random.pick(['leaf', 'array', 'object', 'nullable']);
  if (shape === 'leaf') return random.pick(leaves);
  if (shape === 'object') {
    const keys = random.shuffle(KEYS).slice(0, random.integer(0, 3));
    const fields = keys.map((key) => [key, inner()] as const);
    return {
      schema: z.object(Object.fromEntries(fields.map(([key, { schema }]) => [key, schema]))),
      create: (values) => Object.fromEntries(fields.map(([key, { create }]) => [key, create(values)])),
    };
  }
  const { schema, create } = inner();
  if (shape === 'nullable') {
    return { schema: schema.nullable(), create: (values) => (values.chance(0.3) ? null : create(values)) };
  }
  return {
    schema: z.array(schema),
    create: (values) => Array.from({ length: values.integer(0, 3) }, () => create(values)),
  };
}

/** Sends a value, and resolves with what arrives. Warnings come once for each name, so every call gets a new one. */
type Route = (name: string, value: unknown, schema: z.ZodType) => Promise<unknown>;

async function asPayload(name: string, value: unknown, schema?: z.ZodType): Promise<unknown> {
  const definition = defineHandler(name, schema && { payload: schema });
  let arrived: unknown;
  const client = new TestClient({ handlers: [definition.handler(({ payload }) => void (arrived = payload))] });
  const job = definition.job(value);
  if (typeof value === 'object' && value !== null) Object.assign(value, { changedLater: true });
  await client.run(job);
  return arrived;
}

function asResult(name: string, value: unknown, schema?: z.ZodType): Promise<unknown> {
  const definition = defineHandler(name, schema && { result: schema });
  return new TestClient({ handlers: [definition.handler(() => value)] }).run(definition.job());
}

const ROUTES: Readonly<Record<string, Route>> = {
  'a payload': (name, value) => asPayload(name, value),
  'a payload with a schema': asPayload,
  'a result': (name, value) => asResult(name, value),
  'a result with a schema': asResult,
  'a hand-written job and a plain handler': async (name, value) => {
    const handlers = { [name]: ({ payload }: { readonly payload: Uint8Array }) => payload };
    return new TestClient({ handlers }).run({ handler: { handler: name, json: value } });
  },
  'an item': async (name, value) => {
    const flow = workflow().step(name, { exec: { command: 'true' } }, { forEach: [[value]] });
    const [item = ''] = flow.job().workflow?.steps[0]?.items ?? [];
    return (parseJson(item) as unknown[])[0];
  },
};

const warnings = collectWarnings();

describe.each(Object.entries(ROUTES))('a generated value of a generated type, sent as %s', (routeName, route) => {
  const handlerPrefix = routeName.replaceAll(' ', '-');

  it('arrives equal and without a warning if its type is ordinary', async () => {
    const random = new SeededRandom(SEED);
    for (let index = 0; index < VALUES_PER_TEST; index += 1) {
      const { schema, create } = typeOf(random, ORDINARY);
      const arrived = await route(`${handlerPrefix}-ordinary-${index}`, create(new SeededRandom(index)), schema);
      expect({ index, arrived, warnings }).toStrictEqual({
        index,
        arrived: create(new SeededRandom(index)),
        warnings: [],
      });
    }
  });

  it('arrives equal, or else is refused as an input and causes a warning as a result', async () => {
    const random = new SeededRandom(SEED);
    const outcomes = new Set<string>();
    for (let index = 0; index < VALUES_PER_TEST; index += 1) {
      const { schema, create } = typeOf(random, [...ORDINARY, ...LOSSY]);
      warnings.length = 0;
      try {
        const arrived = await route(`${handlerPrefix}-any-${index}`, create(new SeededRandom(index)), schema);
        const isEqual = isDeepStrictEqual(arrived, create(new SeededRandom(index)));
        outcomes.add(warnings.length > 0 ? 'warning' : isEqual ? 'equal' : `value ${index} changed silently`);
      } catch (error) {
        outcomes.add(error instanceof SynodClientError ? 'error' : `value ${index} caused ${String(error)}`);
      }
    }
    const expected = routeName.startsWith('a result') ? ['equal', 'warning'] : ['equal', 'error'];
    // A schema may drop a field on purpose, which causes only a warning.
    if (routeName === 'a payload with a schema') expected.push('warning');
    expect([...outcomes].sort()).toEqual(expected);
  });
});
