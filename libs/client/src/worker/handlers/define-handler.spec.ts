import { VirtualClock } from '@synod/testkit';
import { z } from 'zod';
import { specToWire } from '../../convert/spec.js';
import { workflow } from '../../specs/workflow.js';
import { defineHandler } from './define-handler.js';
import { createAttempt } from '../core/attempt.js';
import type { NamedHandler } from './context.js';

/** Runs a handler as a worker does, with `json` encoded as its payload. */
async function run({ run }: NamedHandler, json: unknown): Promise<unknown> {
  const payload = json === undefined ? Buffer.alloc(0) : Buffer.from(JSON.stringify(json));
  const spec = { handler: { handler: 'h', payload } };
  const assignment = {
    jobId: 'j1',
    attempt: 1,
    fencingToken: '1',
    spec,
    journal: [],
  } as unknown as Parameters<typeof createAttempt>[0];
  const modules = {
    clock: new VirtualClock(),
    safeguards: [],
    logOutput: undefined,
    createDurableRun: jest.fn(),
    createStore: jest.fn(),
    failWithUncaught: jest.fn(),
  };
  const result = await run(createAttempt(assignment, modules));
  return result === undefined ? undefined : JSON.parse(Buffer.from(result as Uint8Array).toString());
}

describe('a defined handler', () => {
  const options = { queue: 'mail', priority: 3, retry: { maxAttempts: 5 } };

  it('creates jobs with its options, unless they are overridden', () => {
    const welcome = defineHandler<{ to: string }>('welcome', options);
    expect(welcome.job({ to: 'ada' }, { priority: 7 })).toEqual({
      ...options,
      priority: 7,
      handler: { handler: 'welcome', json: { to: 'ada' } },
    });
    expect(defineHandler('tick').job()).toEqual({ handler: { handler: 'tick' } });
  });

  it.each([['text'], ['42'], [42], [null], [undefined], [{ a: [1, 'é'] }], [false]])(
    'hands %j on as it is',
    async (value) => {
      expect(
        await run(
          defineHandler('echo').handler(({ payload }) => payload),
          value,
        ),
      ).toEqual(value);
    },
  );

  it('validates the JSON form of a payload when the job is created', () => {
    const at = defineHandler('at', { payload: z.object({ when: z.coerce.date(), to: z.string() }) });
    expect(at.job({ when: new Date(0), to: 'ada' }).handler.handler).toBe('at');
    expect(() => at.job({ when: 'never', to: 'ada' })).toThrow('payload is not what at takes: when: ');
    // @ts-expect-error the payload lacks the required field `to`
    expect(() => at.job({ when: 0 })).toThrow('to: ');
    // @ts-expect-error this handler requires a payload
    expect(() => at.job()).toThrow('payload');
    const strict = defineHandler('strict', { payload: z.object({ when: z.date() }) });
    expect(() => strict.job({ when: new Date(0) })).toThrow('when: ');
  });

  it('passes the output of the schema to its worker, and refuses a result of another shape', async () => {
    const at = defineHandler('at', {
      payload: z.object({ when: z.coerce.date() }),
      result: z.object({ year: z.number() }),
    });
    const handler = at.handler(({ payload }) => ({ year: payload.when.getUTCFullYear() }));
    expect(await run(handler, { when: '2026-01-01' })).toEqual({ year: 2026 });
    // @ts-expect-error the result's `year` must be a number
    const wrong = at.handler(() => ({ year: 'long ago' }));
    await expect(run(wrong, { when: 0 })).rejects.toMatchObject({ name: 'InvalidResult' });
  });
});

it('a default duplicate policy is sent only with a unique key, even if the key is added later', () => {
  const defaults = { onDuplicate: 'replace', maxDelayMs: 5_000 } as const;
  const refresh = defineHandler('refresh', defaults);
  const plain = defineHandler('refresh');
  expect(specToWire(refresh.job(1))).toEqual(specToWire(plain.job(1)));
  expect(specToWire(workflow(defaults).step('a', refresh.job(1)).job())).toEqual(
    specToWire(workflow().step('a', plain.job(1)).job()),
  );
  const keyed = specToWire(plain.job(1, { ...defaults, uniqueKey: 'k' }));
  expect(specToWire(refresh.job(1, { uniqueKey: 'k' }))).toEqual(keyed);
  expect(specToWire({ ...refresh.job(1), uniqueKey: 'k' })).toEqual(keyed);
  // A policy that is given for one job is sent, so that the cluster reports the missing key.
  expect(specToWire(refresh.job(1, { onDuplicate: 'drop' })).onDuplicate).toBe('DUPLICATE_POLICY_DROP');
});

describe('a secret payload', () => {
  afterEach(() => jest.restoreAllMocks());

  it('a job is secret if its options say so, or else if its definition does', () => {
    const plain = defineHandler('charge');
    const secret = defineHandler('charge', { secretPayload: true });
    const jobs = [
      plain.job(1, { secretPayload: true }),
      secret.job(1),
      secret.job(undefined, { secretPayload: undefined }),
      secret.job(1, { secretPayload: false }),
      plain.job(1),
    ];
    expect(jobs.map((job) => specToWire(job).handler?.secretPayload === true)).toEqual([
      true,
      true,
      true,
      false,
      false,
    ]);
  });

  it('the sender’s errors quote no part of a secret payload', () => {
    const limits = defineHandler('limits', { payload: z.record(z.string(), z.number()), secretPayload: true });
    expect(() => limits.job({ hunter2: 'a' as never })).toThrow(/is not what limits takes: the details are hidden/);
    const cycle: Record<string, unknown> = {};
    cycle['hunter2'] = cycle;
    expect(() => limits.job(cycle as never)).toThrow(/can't be written as JSON\W*$/);
    const handler = { handler: 'untyped', json: { hunter2: NaN }, secretPayload: true };
    expect(() => specToWire({ handler })).toThrow(/^handler\.json has a part that is NaN/);
  });
});
