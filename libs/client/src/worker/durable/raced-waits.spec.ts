import { resultOf } from '../../jobs/job-result.js';
import { TestClient } from '../../testing.js';
import { collectWarnings } from '../../values/warnings.spec-support.js';
import { defineHandler } from '../handlers/define-handler.js';
import { Bench, turns, type Context } from './bench.spec-support.js';
import { entryOf, WAITING } from './entries.spec-support.js';

const HOUR = 3_600_000;
const warnings = collectWarnings();
const order = defineHandler('order');
const check = defineHandler('check');

interface Rival {
  readonly wait: (context: Context) => Promise<unknown>;
  /** Ends the wait. */
  readonly arrive: (client: TestClient, jobId: string) => unknown;
}

const signal = (client: TestClient, jobId: string) => client.signal(`${jobId}.stop`);
const send = (client: TestClient, jobId: string) => client.send(jobId, 'stop');
const letTimePass = () => jest.setSystemTime(Date.now() + 2 * HOUR);

const RIVALS: Readonly<Record<string, Rival>> = {
  'a signal': { wait: ({ waitForSignal }) => waitForSignal('stop'), arrive: signal },
  'a message': { wait: ({ receive }) => receive('stop'), arrive: send },
  'a sleep': { wait: ({ sleep }) => sleep('stop', HOUR), arrive: letTimePass },
  "a signal's timeout": {
    wait: ({ waitForSignal }) => waitForSignal('stop', { timeoutMs: HOUR }),
    arrive: letTimePass,
  },
  "a receive's timeout": { wait: ({ receive }) => receive('stop', { timeoutMs: HOUR }), arrive: letTimePass },
  'a select': { wait: ({ select }) => select('first', { topics: ['stop'] }), arrive: send },
  'a called job': { wait: ({ call }) => call('stop', check.job()), arrive: endCalledJob },
};

async function endCalledJob(client: TestClient, jobId: string): Promise<void> {
  const called = (await client.get(jobId)).journal?.entries.find(({ name }) => name === 'stop')?.children[0];
  await client.signal(`${called?.jobId}.go`);
}

function clientOf(run: (context: Context) => unknown, interruptSteps = false): TestClient {
  const checking = check.handler(({ waitForSignal }) => waitForSignal('go'));
  return new TestClient({ handlers: [order.handler((context) => run(context as Context)), checking], interruptSteps });
}

async function finish(client: TestClient) {
  return client.wait((await client.submit(order.job())).jobId);
}

function named(name: string, promise: Promise<unknown>): Promise<string> {
  return promise.then(
    () => name,
    () => name,
  );
}

beforeEach(() => {
  jest.useFakeTimers({ doNotFake: ['setImmediate', 'setTimeout', 'clearTimeout', 'nextTick', 'queueMicrotask'] });
});
afterEach(() => jest.useRealTimers());

describe.each(Object.entries(RIVALS))('in a race against %s', (_rival, { wait, arrive }) => {
  describe.each([
    ['succeeds', false, false],
    ['fails', true, false],
    ['succeeds and whose attempt is then interrupted', false, true],
  ])('a step that %s', (_how, fails, interruptSteps) => {
    /** Returns the winner of each attempt, of which the last is a replay. */
    async function winnersIfArrivingIn(stepName: string): Promise<string[]> {
      const winners: string[] = [];
      const client = clientOf(async (context) => {
        const step = (name: string, isFailing = false) =>
          context.step(name, async () => {
            await turns();
            if (name === stepName) await arrive(client, context.jobId);
            await turns();
            if (isFailing) throw new Error('out of stock');
          });
        const steps = step('pick').then(() => step('pack', fails));
        winners.push(await Promise.race([named('step', steps), named('wait', wait(context))]));
        await step('ship');
        await step('bill');
        if (context.attempt === 1) context.snooze(0);
      }, interruptSteps);
      expect((await finish(client)).state).toBe('succeeded');
      expect(winners.length).toBeGreaterThan(1);
      return [...new Set(winners)];
    }

    it.each(['pick', 'pack'])('loses in every attempt if the wait ends during %s', async (stepName) => {
      expect(await winnersIfArrivingIn(stepName)).toEqual(['wait']);
    });

    it('wins in every attempt if the wait ends after it', async () => {
      expect(await winnersIfArrivingIn('ship')).toEqual(['step']);
    });
  });

  it('Promise.all gets both outcomes', async () => {
    const client = clientOf(async (context) => {
      const pack = context.step('pack', () => turns().then(() => arrive(client, context.jobId)));
      return Promise.all([named('step', pack), named('wait', wait(context))]);
    });
    expect(resultOf(await finish(client))).toEqual(['step', 'wait']);
  });
});

describe.each(Object.entries(RIVALS).filter(([, { arrive }]) => arrive !== endCalledJob))(
  'in a race against %s',
  (_rival, { wait, arrive }) => {
    it.each(['first', 'last'])('a step that never yields and is listed %s loses in every attempt', async (place) => {
      const winners: string[] = [];
      const client = clientOf(async (context) => {
        const pack = () => context.step('pack', () => void arrive(client, context.jobId));
        const rivals = [() => named('step', pack()), () => Promise.resolve().then(() => named('wait', wait(context)))];
        if (place === 'last') rivals.reverse();
        winners.push(await Promise.race(rivals.map((start) => start())));
        await context.step('next', turns);
        if (context.attempt === 1) context.snooze(0);
      });
      expect((await finish(client)).state).toBe('succeeded');
      expect(winners).toEqual(['wait', 'wait']);
    });
  },
);

describe('the function of a step beside a wait', () => {
  const STORED = { entry: entryOf('sleep', 'stop', WAITING) };

  async function startRace(fields: object = {}) {
    const pack = jest.fn();
    const bench = new Bench(({ step, sleep }) => Promise.race([step('pack', pack), sleep('stop', HOUR)]), fields);
    await turns();
    return { bench, pack };
  }

  it('is called only when the cluster has stored the wait', async () => {
    const { bench, pack } = await startRace();
    expect(bench.writes).toMatchObject([{ name: 'stop', openWait: 'stop' }]);
    expect(pack).not.toHaveBeenCalled();
    await bench.answer('stop', STORED);
    expect(pack).toHaveBeenCalledTimes(1);
  });

  it('is not called if the attempt has lost its job meanwhile', async () => {
    const { bench, pack } = await startRace();
    await bench.answer('stop', { outcome: 'JOURNAL_OUTCOME_STALE' });
    expect(pack).not.toHaveBeenCalled();
  });

  it('is not called while it is unknown whether the attempt still has its job', async () => {
    const { bench, pack } = await startRace();
    bench.isSure = false;
    await bench.answer('stop', STORED);
    expect(pack).not.toHaveBeenCalled();
  });

  it('is called before the wait begins if the journal is too old for races', async () => {
    const { bench, pack } = await startRace({ journalVersion: 3 });
    expect(pack).toHaveBeenCalledTimes(1);
    expect(bench.names).toEqual(['pack']);
  });
});

it('a handler that returns after its step has won leaves the message in its mailbox', async () => {
  const client = clientOf(async ({ step, receive, jobId }) => {
    const late = step('late', () => turns().then(turns));
    await Promise.race([step('pack', turns), late, receive('stop')]);
    await send(client, jobId);
  });
  expect((await finish(client)).journal?.unreadMessages).toMatchObject([{ topic: 'stop' }]);
  warnings.splice(0);
});

it('a message that the handler has not got when it returns goes back to the mailbox', async () => {
  const client = clientOf(async ({ step, receive, jobId }) => {
    await send(client, jobId);
    await Promise.race([step('pack', () => turns().then(turns)), receive('stop'), turns()]);
  });
  expect((await finish(client)).journal?.unreadMessages).toMatchObject([{ topic: 'stop' }]);
  warnings.splice(0);
});

describe.each([false, true])(
  'with interruptSteps %s, a message that arrives during the second step',
  (interruptSteps) => {
    type Program = (
      first: () => Promise<unknown>,
      second: () => Promise<unknown>,
      context: Context,
    ) => Promise<unknown>;

    async function unreadAfter(program: Program): Promise<number> {
      const client = clientOf((context) => {
        const { step, jobId } = context;
        const second = () => step('ship', () => send(client, jobId));
        return program(() => step('pack', turns), second, context);
      }, interruptSteps);
      const { state, journal } = await finish(client);
      expect(state).toBe('succeeded');
      warnings.splice(0);
      return journal?.unreadCount ?? 0;
    }

    it('stays in the mailbox if the first step has won the race against its receive', async () => {
      const unread = await unreadAfter(async (first, second, { receive }) => {
        await Promise.race([first(), named('stop', receive('stop'))]);
        await second();
      });
      expect(unread).toBe(1);
    });

    it('counts as read if it wins against the chain of both steps', async () => {
      const unread = await unreadAfter((first, second, { receive }) =>
        Promise.race([first().then(second), named('stop', receive('stop'))]),
      );
      expect(unread).toBe(0);
    });

    it('counts as read if the handler awaits it together with the chain, and returns it', async () => {
      const unread = await unreadAfter((first, second, { receive }) =>
        Promise.all([first().then(second), receive('stop')]),
      );
      expect(unread).toBe(0);
    });
  },
);

it('a signal that comes before the race wins against a step that takes no time, without a warning', async () => {
  const client = clientOf(async ({ step, waitForSignal, jobId }) => {
    await step('signal', () => signal(client, jobId));
    return Promise.race([step('pack', () => 'packed'), waitForSignal('stop').then(() => 'stopped')]);
  });
  expect(resultOf(await finish(client))).toBe('stopped');
  expect(warnings).toEqual([]);
});

it('a signal that comes between a lost race and a restart counts for the next round', async () => {
  const client = clientOf(async ({ step, waitForSignal, restart, jobId, attempt }) => {
    if (attempt > 1) return waitForSignal('stop').then(() => 'stopped');
    await Promise.race([step('pack', turns), waitForSignal('stop')]);
    await signal(client, jobId);
    return restart();
  });
  expect(resultOf(await finish(client))).toBe('stopped');
});
