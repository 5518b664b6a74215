import type { Middleware, MiddlewareContext } from '../../middleware/attempts.js';
import type { HandlerContext, RetryMethods } from '../handlers/context.js';
import { defineHandler } from '../handlers/define-handler.js';
import type { TypedContext } from '../handlers/typed-handler.js';
import type { DurableMethods } from './methods.js';

type Equal<First, Second> = [First] extends [Second] ? ([Second] extends [First] ? true : false) : false;

/** Compiles only if the promise resolves with exactly the type `Expected`. */
function resolvesWith<Expected>() {
  return <Actual>(_promise: Promise<Actual>, _isEqual: Equal<Actual, Expected>): void => undefined;
}

function refuse(): never {
  throw new Error('not in this test');
}

const handBuilt: HandlerContext & RetryMethods = {
  jobId: 'j1',
  attempt: 1,
  fencingToken: '1',
  payload: Buffer.from('21'),
  spec: { handler: { handler: 'double' } },
  results: {},
  resultTexts: {},
  arrayIndex: undefined,
  arraySize: undefined,
  item: undefined,
  params: {},
  paramTexts: {},
  date: undefined,
  webhook: undefined,
  gpus: [],
  signal: new AbortController().signal,
  log: () => undefined,
  progress: () => undefined,
  snooze: refuse,
  retry: refuse,
  willRetry: () => false,
};

it('a context that a test builds without durable methods still fits handlers and middleware', async () => {
  const double = ({ payload }: TypedContext<number> & RetryMethods): number => payload * 2;
  expect(double({ ...handBuilt, payload: 4 })).toBe(8);
  expect(defineHandler<number, number>('double').handler(double).run(handBuilt)).toEqual(Buffer.from('42'));
  const middleware: Middleware = (_context, next) => next();
  const context: MiddlewareContext = { ...handBuilt, handler: 'double', queue: 'q', labels: {}, parentId: undefined };
  expect(await middleware(context, () => Promise.resolve(1))).toBe(1);
});

it('a test can give a defined handler its own durable methods, whose results have honest types', async () => {
  const label = defineHandler<number, { url: string }>('label');
  const count = defineHandler<undefined, number>('count');
  const { run } = defineHandler('order').handler(({ step, call, callAll, waitForSignal }) => {
    const rich = () => ({ at: new Date(), tags: new Set([1]), items: [1, undefined], method: () => 1 });
    type Stored = { at: string; tags: number[]; items: (number | null)[] };
    resolvesWith<Stored>()(step('rich', rich), true);
    resolvesWith<number | undefined>()(
      step('maybe', async (): Promise<number | undefined> => 1),
      true,
    );
    resolvesWith<{ url: string }>()(call('one', label.job(1)), true);
    resolvesWith<[{ url: string }, number]>()(callAll('pair', [label.job(1), count.job()]), true);
    resolvesWith<{ url: string }[]>()(
      callAll(
        'list',
        [1, 2].map((id) => label.job(id)),
      ),
      true,
    );
    resolvesWith<boolean>()(waitForSignal<boolean>('approve'), true);
  });
  const fake = jest.fn();
  const methods: DurableMethods = { step: fake, sleep: fake, waitForSignal: fake, call: fake, callAll: fake };
  await run({ ...handBuilt, ...methods });
  expect(fake).toHaveBeenCalledTimes(6);
});
