import { ValueTransferError, type ValueTransferCode } from '@synod/rpc';
import { VirtualClock } from '@synod/testkit';
import { PAYLOAD_MAX_BYTES, RESULT_MAX_BYTES } from '@synod/wire';
import type { WireAssignment, WireAttemptEndInput, WireJournalAnswer, WireJournalWriteInput } from '@synod/wire';
import { newEntry } from '../../testing/journals/test-journal.js';
import { receivedRef, TestValues } from '../../testing/test-values.js';
import { AttemptRunner } from '../core/runner.js';
import type { DurableMethods, LoopMethods } from '../durable/methods.js';
import type { Handler, HandlerContext } from '../handlers/context.js';
import type { ValueTransfers } from './attempt-store.js';

type Work = (context: HandlerContext & DurableMethods & LoopMethods) => unknown;

const REF = { jobId: 'j1', attempt: 1, fencingToken: '1' };
const TIMEOUT_MS = 1_000;
const LARGE = 'x'.repeat(PAYLOAD_MAX_BYTES + 1);

/** Lets everything happen that needs no timer. */
async function turns(): Promise<void> {
  for (let turn = 0; turn < 100; turn += 1) await new Promise(setImmediate);
}

/** One attempt on a virtual clock, with a store that the test can break. Every journal write is accepted. */
class Bench {
  readonly clock = new VirtualClock();
  readonly values = new TestValues();
  readonly writes: WireJournalWriteInput[] = [];
  readonly logLines: string[] = [];
  readonly downloads: string[] = [];
  /** The timeouts that the standby thread would have been told of. */
  readonly timeoutsMs: number[] = [];
  /** The hashes of the values whose downloads don't end before {@link recover}. */
  readonly slow = new Set<string>();
  fault: ValueTransferCode | undefined;
  end: WireAttemptEndInput | undefined;
  runner!: AttemptRunner;
  private waiting: (() => void)[] = [];

  private readonly transfers: ValueTransfers = {
    upload: async (...given) => {
      this.throwFault();
      return this.values.transfers.upload(...given);
    },
    uploadBatch: async (...given) => {
      this.throwFault();
      return this.values.transfers.uploadBatch(...given);
    },
    uploadUntilStored: async (attempt, source, signal, onWait) => {
      if (this.fault === 'unavailable') {
        onWait(new ValueTransferError({ code: 'unavailable' }, 'the cause'));
        await this.untilRecovered(signal);
      }
      return this.transfers.upload(attempt, source, signal);
    },
    download: async (attempt, value, sink, signal) => {
      this.downloads.push(value.sha256);
      if (this.slow.has(value.sha256)) await this.untilRecovered(signal);
      this.throwFault();
      return this.values.transfers.download(attempt, value, sink, signal);
    },
  };

  stored(text: string) {
    return receivedRef(this.values.put(Buffer.from(text)))!;
  }

  storedStep(name: string, result: unknown) {
    const valueRef = this.stored(JSON.stringify(result));
    const state = 'JOURNAL_ENTRY_STATE_SUCCEEDED';
    return newEntry({ name, kind: 'JOURNAL_ENTRY_KIND_STEP', attempt: 1, state, valueRef });
  }

  async run(work: Work, { task = {}, ...fields }: { task?: object; [field: string]: unknown } = {}): Promise<void> {
    this.runner = new AttemptRunner(new Map([['work', work as Handler]]), {
      clock: this.clock,
      values: this.transfers,
      safeguards: [{ timeoutChanged: ({ timeoutMs }) => void this.timeoutsMs.push(timeoutMs) }],
      logOutput: ({ message }) => void this.logLines.push(message),
      lease: { isSure: () => true, hasLapsed: () => false },
      report: (_token, { end }) => void (this.end ??= end ?? undefined),
      onDoubt: () => undefined,
      journal: {
        write: (write, onAnswer) => {
          this.writes.push(write);
          onAnswer({ outcome: 'JOURNAL_OUTCOME_ACCEPTED', entry: null } as WireJournalAnswer);
        },
      },
    });
    const spec = { handler: { handler: 'work', ...task }, startToCloseTimeoutMs: TIMEOUT_MS };
    const journal = { journal: [], journalScope: 'scope', journalVersion: 4, patches: {}, pendingPatches: [] };
    const tries = { triesLeft: 3, notRetriedErrors: [] };
    this.runner.assign({ ...REF, spec, ...journal, ...tries, values: true, ...fields } as unknown as WireAssignment);
    await turns();
  }

  async pass(durationMs: number): Promise<void> {
    this.clock.advance(durationMs);
    this.runner.sweep();
    await turns();
  }

  async recover(): Promise<void> {
    this.fault = undefined;
    for (const resume of this.waiting.splice(0)) resume();
    await turns();
  }

  private throwFault(): void {
    if (this.fault !== undefined) throw new ValueTransferError({ code: this.fault }, 'the cause');
  }

  private async untilRecovered(signal: AbortSignal): Promise<void> {
    if (!signal.aborted) {
      await new Promise<void>((resume) => {
        this.waiting.push(resume);
        signal.addEventListener('abort', () => resume());
      });
    }
    if (signal.aborted) throw new ValueTransferError({ code: 'aborted' }, 'aborted');
  }
}

let bench: Bench;
beforeEach(() => {
  bench = new Bench();
});

function containing(text: string): string {
  return expect.stringContaining(text) as string;
}

describe('inputs', () => {
  it("stored results of earlier steps and of their items take their places, and don't round their neighbours", async () => {
    const results = { whole: '', list: '[null,12345678901234567890,{"a":[1,"],\\""]},null]' };
    const storedResults = [
      { step: 'whole', value: bench.stored('plain text') },
      { step: 'list', index: 0, value: bench.stored('{"b":1}\n') },
      { step: 'list', index: 3, value: bench.stored('plain text') },
    ];
    const seen = jest.fn();
    await bench.run(({ resultTexts }) => void seen(resultTexts), {
      part: { results, storedResults, maskedResults: [] },
    });
    const list = '[{"b":1},12345678901234567890,{"a":[1,"],\\""]},"plain text"]';
    expect(seen).toHaveBeenCalledWith({ whole: 'plain text', list });
  });

  it('the job waits without a call of its handler if its payload is unavailable', async () => {
    const work = jest.fn();
    bench.fault = 'unavailable';
    await bench.run(work, { task: { payloadRef: bench.stored(LARGE) } });
    expect(bench.end).toMatchObject({ waitsForValueStore: true, message: containing('the cause') });
    expect(work).not.toHaveBeenCalled();
  });

  it.each(['valueMissing', 'valueDamaged', 'valueExpired'] as const)(
    'the job fails for good with %s, and names its payload',
    async (errorType) => {
      const payloadRef = bench.stored(LARGE);
      bench.fault = errorType;
      await bench.run(jest.fn(), { task: { payloadRef } });
      const message = containing(`the payload (the value ${payloadRef.sha256})`);
      expect(bench.end).toMatchObject({ errorType, message, retryAdvice: { isFinal: true } });
    },
  );

  it('a cancellation during the download ends the attempt without a call of its handler', async () => {
    const work = jest.fn();
    const payloadRef = bench.stored(LARGE);
    bench.slow.add(payloadRef.sha256);
    await bench.run(work, { task: { payloadRef } });
    bench.runner.cancel(REF);
    await bench.recover();
    expect(bench.end?.outcome).toBe('ATTEMPT_STATE_CANCELLED');
    expect(work).not.toHaveBeenCalled();
  });
});

describe('uploads', () => {
  it.each([
    [RESULT_MAX_BYTES, 0, false],
    [RESULT_MAX_BYTES + 1, 0, true],
    [200, 199, true],
  ])('a result of %i bytes with the inline limit %i is stored: %s', async (bytes, inlineResultMaxBytes, isStored) => {
    await bench.run(() => 'x'.repeat(bytes), { inlineResultMaxBytes });
    expect(bench.end?.resultRef?.sizeBytes).toBe(isStored ? bytes : undefined);
    expect(bench.end?.result?.length).toBe(isStored ? undefined : bytes);
  });

  it.each([
    [200, 200],
    [RESULT_MAX_BYTES + 1, undefined],
  ])("a step's stored result of %i bytes leaves %s bytes in the report", async (bytes, reportedBytes) => {
    const part = {
      parent: 'j1',
      step: 'a',
      index: 0,
      size: 0,
      results: {},
      storedResults: [],
      maskedResults: [],
      outputs: [],
    };
    await bench.run(() => 'x'.repeat(bytes), { part, inlineResultMaxBytes: 199 });
    expect([bench.end?.resultRef?.sizeBytes, bench.end?.result?.length]).toEqual([bytes, reportedBytes]);
  });

  const UPLOADERS: [string, Work][] = [
    ['a result', () => LARGE],
    ["a step's result", ({ step }) => step('big', () => LARGE, { retry: { maxAttempts: 2 } }).then(() => 'done')],
    ['the payload of restart', ({ restart }) => restart(LARGE)],
  ];

  it.each(UPLOADERS)('%s waits for the store beyond the timeout, and says so once', async (_, work) => {
    bench.fault = 'unavailable';
    await bench.run(work);
    await bench.pass(100 * TIMEOUT_MS);
    expect(bench.end).toBeUndefined();
    await bench.recover();
    expect(bench.end?.restart?.payloadRef ?? bench.end?.resultRef ?? bench.writes[0]?.step?.valueRef).toBeDefined();
    expect(bench.end?.message).toBeUndefined();
    expect(bench.logLines).toEqual([containing('the cause')]);
  });

  it.each(UPLOADERS)('%s stops waiting for the store when the job is cancelled', async (_, work) => {
    bench.fault = 'unavailable';
    await bench.run(work);
    bench.runner.cancel(REF);
    await turns();
    expect(bench.end?.outcome).toBe('ATTEMPT_STATE_CANCELLED');
  });

  it.each(UPLOADERS)('%s stops waiting for the store when the worker gives up', async (_, work) => {
    bench.fault = 'unavailable';
    await bench.run(work);
    bench.runner.endAll('stopped');
    await turns();
    expect(bench.end?.outcome).toBe('ATTEMPT_STATE_LOST');
  });

  it.each(UPLOADERS)('%s of an attempt that the cluster has given up makes that attempt lost', async (_, work) => {
    bench.fault = 'attemptNotHeld';
    await bench.run(work);
    expect(bench.end?.outcome).toBe('ATTEMPT_STATE_LOST');
  });

  it.each<[string, Work]>([
    ...UPLOADERS,
    ["a call's payload", ({ call }) => call('child', { handler: { handler: 'other', json: LARGE } })],
  ])('without a store, %s that is too large fails with the name of the option', async (_, work) => {
    await bench.run(work, { values: false });
    expect(bench.end).toMatchObject({ outcome: 'ATTEMPT_STATE_FAILED', message: containing('--value-store') });
  });

  it('the timeout goes on after a wait for the store, and the safeguards learn of both changes', async () => {
    let signal: AbortSignal | undefined;
    bench.fault = 'unavailable';
    await bench.run(async (context) => {
      ({ signal } = context);
      await context.step('big', () => LARGE);
      await new Promise(() => undefined);
    });
    await bench.pass(5_000);
    await bench.recover();
    await bench.pass(TIMEOUT_MS - 1);
    expect(signal?.aborted).toBe(false);
    await bench.pass(1);
    expect(signal?.aborted).toBe(true);
    expect(bench.timeoutsMs).toEqual([Infinity, TIMEOUT_MS + 5_000]);
  });

  it('a handler that returns after a cancellation keeps its large result', async () => {
    await bench.run(({ signal }) => new Promise((resolve) => signal.addEventListener('abort', () => resolve(LARGE))));
    bench.runner.cancel(REF);
    await turns();
    expect(bench.end).toMatchObject({ outcome: 'ATTEMPT_STATE_SUCCEEDED', resultRef: { sizeBytes: LARGE.length } });
  });

  it('a call names its large payloads by reference, and waits with its job if the store is down', async () => {
    const job = { handler: { handler: 'other', payload: Buffer.from(LARGE) } };
    await bench.run(({ callAll }) => callAll('children', [job, job]));
    const sent = { handler: { payload: undefined, payloadRef: { sizeBytes: LARGE.length } } };
    expect(bench.writes).toMatchObject([{ call: { specs: [sent, sent] } }]);

    const down = new Bench();
    down.fault = 'unavailable';
    await down.run(({ call }) => call('child', job).catch(() => 'caught'));
    expect([down.end?.waitsForValueStore, down.writes]).toEqual([true, []]);
  });

  it('the small payloads of a call that is too large are uploaded in batches', async () => {
    const uploadBatch = jest.spyOn(bench.values.transfers, 'uploadBatch');
    const upload = jest.spyOn(bench.values.transfers, 'upload');
    const jobs = Array.from({ length: 600 }, (_, index) => ({
      handler: { handler: 'other', payload: Buffer.from(String(index).padEnd(8 * 1024)) },
    }));
    await bench.run(({ callAll }) => callAll('children', jobs));
    expect(uploadBatch.mock.calls.map(([, values]) => values.length)).toEqual([64, 64, 64, 64, 64, 24]);
    expect(upload).not.toHaveBeenCalled();
  });

  it('a job with a secret payload cannot restart with a large one', async () => {
    await bench.run(({ restart }) => restart(LARGE), { task: { secretPayload: true } });
    expect(bench.end).toMatchObject({ errorType: 'DurableStepError', message: containing('secret') });
  });
});

describe('replays', () => {
  it('a slow download keeps the winner of a race, and does not count towards the timeout', async () => {
    const journal = [bench.storedStep('winner', 'won'), bench.storedStep('loser', 'lost')];
    bench.slow.add(journal[0]!.valueRef!.sha256);
    await bench.run(({ step }) => Promise.race([step('loser', jest.fn()), step('winner', jest.fn())]), { journal });
    await bench.pass(100 * TIMEOUT_MS);
    await bench.recover();
    expect(String(bench.end?.result)).toBe('won');
  });

  it('a replay reads a few results ahead, and each result once', async () => {
    const journal = Array.from({ length: 20 }, (_, index) => bench.storedStep(`step-${index}`, index));
    bench.slow.add(journal[2]!.valueRef!.sha256);
    const work: Work = async ({ step }) => {
      let sum = 0;
      for (const { name } of journal) sum += await step(name, () => NaN);
      return sum;
    };
    await bench.run(work, { journal });
    expect(bench.downloads).toHaveLength(7);
    await bench.recover();
    expect([String(bench.end?.result), bench.downloads.length]).toEqual(['190', 20]);
  });

  it.each<[ValueTransferCode, object]>([
    ['unavailable', { waitsForValueStore: true }],
    ['valueMissing', { errorType: 'valueMissing', retryAdvice: { isFinal: true } }],
  ])('the handler neither sees the problem %s nor runs a step after it', async (fault, end) => {
    const reached = jest.fn();
    const journal = [bench.storedStep('first', 1)];
    bench.fault = fault;
    await bench.run(({ step }) => Promise.all([step('first', reached).catch(reached), step('new', reached)]), {
      journal,
    });
    expect(bench.end).toMatchObject({ ...end, message: containing('the result of the step "first"') });
    expect(reached).not.toHaveBeenCalled();
    expect(bench.writes).toEqual([]);
  });
});
