import { VirtualClock } from '@synod/testkit';
import type { WireGetJobLogsResponse, WireSessionResponseInput } from '@synod/wire';
import { codeOf, settled } from '../../testing/basics.spec-support.js';
import { LogTails } from './log-tails.js';

const TAIL = { jobId: 'j', attempt: 1, follow: true, stdoutPosition: 3, stderrPosition: 0, lossless: true };

export function chunk(text: string, position = 0, stream = 'LOG_STREAM_STDOUT'): WireGetJobLogsResponse {
  return { attempt: 1, stream, position: String(position), data: Buffer.from(text), truncated: false } as never;
}

/** A worker's log stream that the test controls. */
class TestPush implements AsyncIterator<WireGetJobLogsResponse> {
  private readonly wanted: ((result: IteratorResult<WireGetJobLogsResponse>) => void)[] = [];
  released: boolean | undefined;
  readonly log = {
    chunks: this,
    release: (complete: boolean) => {
      this.released = complete;
    },
  };

  next(): Promise<IteratorResult<WireGetJobLogsResponse>> {
    return new Promise((resolve) => this.wanted.push(resolve));
  }

  get asked(): number {
    return this.wanted.length;
  }

  push(text: string): void {
    this.wanted.shift()?.({ done: false, value: chunk(text) });
  }

  end(): void {
    this.wanted.shift()?.({ done: true, value: undefined });
  }
}

class TestReader {
  readonly clock = new VirtualClock();
  readonly tails = new LogTails(this.clock);
  readonly asked: NonNullable<WireSessionResponseInput['tailLogs']>[] = [];
  readonly abort = new AbortController();
  readonly read: string[] = [];
  outcome: string | undefined;
  endSession: (() => void) | undefined;

  start(limit = Infinity): this {
    const run = async (): Promise<void> => {
      const session = {
        tail: (request: NonNullable<WireSessionResponseInput['tailLogs']>, onEnded: () => void) => {
          this.asked.push(request);
          this.endSession = onEnded;
          return () => (this.endSession = undefined);
        },
      };
      for await (const { data } of this.tails.read(session, TAIL, this.abort.signal)) {
        this.read.push(data.toString());
        if (this.read.length >= limit) break;
      }
    };
    run().then(
      () => (this.outcome = 'ended'),
      (error: unknown) => (this.outcome = codeOf(error)),
    );
    return this;
  }

  get tailId(): string {
    return this.asked[0]?.tailId ?? '';
  }
}

describe('log tails', () => {
  it('the reader gets what the worker pushes, one chunk at a time, and the worker’s call ends as complete', async () => {
    const reader = new TestReader().start();
    await settled();
    expect(reader.asked).toEqual([
      {
        tailId: expect.stringMatching(/^[0-9a-f-]{36}$/) as string,
        jobId: 'j',
        attempt: 1,
        follow: true,
        stdoutPosition: '3',
        stderrPosition: '0',
        lossless: true,
      },
    ]);
    const push = new TestPush();
    expect(reader.tails.attach(reader.tailId, push.log)).toBe(true);
    await settled();
    expect(push.asked).toBe(1);
    push.push('a');
    await settled();
    push.push('b');
    await settled();
    push.end();
    await settled();
    expect([reader.read, reader.outcome, push.released, reader.tails.count]).toEqual([['a', 'b'], 'ended', true, 0]);
  });

  it('a reader that leaves while the job is silent ends the worker’s call at once', async () => {
    const reader = new TestReader().start();
    await settled();
    const push = new TestPush();
    reader.tails.attach(reader.tailId, push.log);
    await settled();
    reader.abort.abort();
    await settled();
    expect([reader.outcome, push.released, reader.tails.count]).toEqual(['ended', false, 0]);
  });

  it('a reader that stops between two chunks also ends the worker’s call', async () => {
    const reader = new TestReader().start(1);
    await settled();
    const push = new TestPush();
    reader.tails.attach(reader.tailId, push.log);
    await settled();
    push.push('a');
    await settled();
    expect([reader.read, push.released, reader.tails.count]).toEqual([['a'], false, 0]);
  });

  it('the worker’s stream is rejected if the reader has already left', async () => {
    const reader = new TestReader().start();
    await settled();
    reader.abort.abort();
    await settled();
    expect([reader.outcome, reader.tails.count]).toEqual(['ended', 0]);
    expect(reader.tails.attach(reader.tailId, new TestPush().log)).toBe(false);
  });

  it('a read fails at once if the session ends before the worker has opened its stream', async () => {
    const reader = new TestReader().start();
    await settled();
    reader.endSession?.();
    await settled();
    expect([reader.outcome, reader.tails.count, reader.endSession]).toEqual(['WORKER_SILENT', 0, undefined]);
  });

  it('a read fails if the worker opens no stream in five seconds, and a late stream is rejected', async () => {
    const reader = new TestReader().start();
    await settled();
    reader.clock.advance(5_000);
    await settled();
    expect([reader.outcome, reader.tails.count]).toEqual(['WORKER_SILENT', 0]);
    expect(reader.tails.attach(reader.tailId, new TestPush().log)).toBe(false);
  });

  it('a stream is for one tail, once', async () => {
    const reader = new TestReader().start();
    await settled();
    const { tailId } = reader;
    expect(reader.tails.attach('other', new TestPush().log)).toBe(false);
    expect(reader.tails.attach(tailId, new TestPush().log)).toBe(true);
    expect(reader.tails.attach(tailId, new TestPush().log)).toBe(false);
    reader.abort.abort();
    await settled();
  });

  it('readers are bounded', async () => {
    const tails = new LogTails(new VirtualClock());
    const aborts = Array.from({ length: 2_001 }, () => new AbortController());
    const readers = aborts.map(({ signal }) => tails.read({ tail: () => () => undefined }, TAIL, signal).next());
    expect(await readers.pop()?.catch((error: unknown) => codeOf(error))).toBe('TOO_MANY_LOG_READERS');
    for (const abort of aborts) abort.abort();
    await Promise.all(readers);
    expect(tails.count).toBe(0);
  });
});
