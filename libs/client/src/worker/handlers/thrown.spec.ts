import { runInNewContext } from 'node:vm';
import { TestClient } from '../../testing.js';
import type { Handler } from './context.js';

async function failureOf(work: Handler) {
  const client = new TestClient({ handlers: { work } });
  const { state, attempts } = await client.wait((await client.submit({ handler: { handler: 'work' } })).jobId);
  expect(state).toBe('failed');
  const { message = '', errorType = '', stderrTail = [] } = attempts[0] ?? {};
  return { message, errorType, stack: Buffer.from(stderrTail).toString() };
}

function throwing(value: unknown): () => never {
  return () => {
    throw value;
  };
}

function revokedProxy(): object {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  return proxy;
}

const errorWith = (fields: object) => Object.assign(new Error('refused'), fields);
const broken = { get: throwing(new Error('no access')) };

it.each<[string, () => unknown, string, string]>([
  ['a string', () => 'no luck', '', 'no luck'],
  ['null', () => null, '', 'the handler threw null'],
  ['a symbol', () => Symbol('stop'), '', 'Symbol(stop)'],
  ['an object', () => ({ status: 400, body: { a: 1 } }), '', '{ status: 400, body: { a: 1 } }'],
  ['an object with credentials', () => ({ Authorization: 'Bearer a' }), '', '{ Authorization: [hidden] }'],
  ['an object without a prototype', (): unknown => Object.create(null), '', '[Object: null prototype] {}'],
  ['a serialized error', () => ({ name: 'Declined', message: 'no funds' }), 'Declined', 'no funds'],
  ['an object as message', () => errorWith({ message: { name: ['is taken'] } }), 'Error', "{ name: [ 'is taken' ] }"],
  ['objects as name and stack', () => errorWith({ name: {}, stack: {} }), 'Error', 'refused'],
  ['an error without a message', () => errorWith({ message: undefined }), 'Error', 'Error'],
  [
    'getters that throw',
    () => Object.defineProperties(errorWith({}), { name: broken, cause: broken }),
    'Error',
    'refused',
  ],
  ['an error of another context', (): unknown => runInNewContext('new RangeError("too far")'), 'RangeError', 'too far'],
  ['half a surrogate pair', () => new Error('a\ud800'), 'Error', 'a\uFFFD'],
  ['an AggregateError', () => new AggregateError([new Error('v4'), 'v6']), 'AggregateError', 'Error: v4; v6'],
])('throwing or rejecting with %s is a readable failure', async (_what, create, errorType, message) => {
  expect(await failureOf(throwing(create()))).toMatchObject({ errorType, message });
  expect(await failureOf(async () => throwing(create())())).toMatchObject({ errorType, message });
});

it('throwing or returning an object that refuses every access fails the attempt', async () => {
  expect((await failureOf(throwing(revokedProxy()))).message).not.toBe('');
  expect((await failureOf(revokedProxy)).message).toContain('revoked');
  expect((await failureOf(() => ({ toJSON: throwing(revokedProxy()) }))).message).toContain("can't be written as JSON");
});

it('the stack has the inner errors and the causes, even after a huge message or in a cycle', async () => {
  const inner = new TypeError('no socket', { cause: { code: 111 } });
  const error = new AggregateError([inner], 'é'.repeat(1_000_000));
  error.cause = new Error('gave up', { cause: inner });
  const { message, stack } = await failureOf(throwing(error));
  expect(message).toHaveLength(2_000);
  expect(Buffer.byteLength(stack)).toBeLessThanOrEqual(4_000);
  expect(stack.split('\n').filter((line) => !/^ +at /.test(line))).toEqual([
    expect.stringMatching(/^AggregateError: é+\.\.\.$/),
    'inner error 1: TypeError: no socket',
    'caused by { code: 111 }',
    'caused by Error: gave up',
    'caused by TypeError: no socket (see above)',
    '',
  ]);
});

it('a long chain of causes keeps its root', async () => {
  let error = new Error('disk full');
  for (let level = 0; level < 50; level += 1) error = new Error('wrapped', { cause: error });
  expect((await failureOf(throwing(error))).stack).toContain('(31 more errors)\ncaused by Error: disk full\n');
});
