import { codeOf } from '../../testing/basics.spec-support.js';
import { answerEach } from './answer-each.js';

describe('a stream of requests and answers', () => {
  type Listener = (...args: unknown[]) => void;

  /** A fake server stream. The test controls whether the client accepts more answers. */
  class TestStream {
    readonly requests: number[];
    readonly written: unknown[] = [];
    taken = 0;
    accepts = true;
    writable = true;
    private readonly listeners = new Map<string, Listener[]>();

    constructor(count: number) {
      this.requests = Array.from({ length: count }, (_none, index) => index);
    }

    on(event: string, listener: Listener): this {
      this.listeners.set(event, [...(this.listeners.get(event) ?? []), listener]);
      return this;
    }

    emit(event: string): void {
      for (const listener of this.listeners.get(event) ?? []) listener();
    }

    write(answer: unknown): boolean {
      this.written.push(answer);
      return this.accepts;
    }

    async *iterator(): AsyncGenerator<number> {
      for (const request of this.requests) {
        this.taken += 1;
        yield request;
      }
    }
  }

  const open = (stream: TestStream, maxInFlight: number, answer: (request: number) => Promise<number>) => {
    const abort = new AbortController();
    const draining = new AbortController();
    const failures: unknown[] = [];
    const fail = (error: unknown): void => void failures.push(error);
    const done = answerEach<number, number, number, number>(
      stream as never,
      { signal: abort.signal, fail },
      {
        maxInFlight,
        draining: draining.signal,
        open: (request) => ({ requests: () => [request] }),
        answer,
        repliesOf: (answers) => answers,
      },
    );
    let ended = false;
    void done.then(() => (ended = true));
    return { abort, draining, failures, ended: () => ended };
  };
  const turn = () => new Promise((resolve) => setImmediate(resolve));

  it('starts no more requests during a shutdown, and fails the stream once the others are answered', async () => {
    const stream = new TestStream(10);
    const due: ((answer: number) => void)[] = [];
    const { draining, failures } = open(stream, 2, () => new Promise((resolve) => due.push(resolve)));
    await turn();
    draining.abort();
    due[0]?.(0);
    await turn();
    expect([due.length, failures]).toEqual([2, []]);
    due[1]?.(1);
    await turn();
    expect([stream.written, failures.map(codeOf)]).toEqual([[0, 1], ['shuttingDown']]);
  });

  it('limits the requests in flight, and writes answers as they become ready', async () => {
    const stream = new TestStream(10);
    const due: ((answer: number) => void)[] = [];
    const { ended } = open(stream, 3, () => new Promise((resolve) => due.push(resolve)));
    await turn();
    expect([stream.taken, due.length]).toEqual([3, 3]);
    due[2]?.(2);
    await turn();
    expect([stream.written, stream.taken]).toEqual([[2], 4]);
    for (let index = 0; index < 10; index += 1) {
      due[index]?.(index);
      await turn();
    }
    expect([stream.written.length, ended()]).toEqual([10, true]);
  });

  it('stops reading requests while the client does not read answers', async () => {
    const stream = new TestStream(10);
    stream.accepts = false;
    const { ended } = open(stream, 4, (request) => Promise.resolve(request));
    await turn();
    const taken = stream.taken;
    expect(taken).toBeLessThan(5);
    await turn();
    expect(stream.taken).toBe(taken);
    stream.accepts = true;
    stream.emit('drain');
    await turn();
    expect([stream.written.length, ended()]).toEqual([10, true]);
  });

  it('writes answers that become ready together in one message', async () => {
    const stream = new TestStream(3);
    const abort = new AbortController();
    const done = answerEach<number, string, string, string>(
      stream as never,
      { signal: abort.signal, fail: () => undefined },
      {
        maxInFlight: 2,
        open: (message) => ({ requests: () => [`${String(message)}a`, `${String(message)}b`] }),
        answer: (request) => Promise.resolve(request),
        repliesOf: (answers) => [answers.join(' ')],
      },
    );
    await done;
    expect(stream.written).toEqual(['0a 0b', '1a 1b', '2a 2b']);
  });

  it('limits the requests in flight within one message', async () => {
    const answer = jest.fn(() => new Promise<number>(() => undefined));
    const abort = new AbortController();
    const done = answerEach<number, number, number, number>(
      new TestStream(1) as never,
      { signal: abort.signal, fail: () => undefined },
      { maxInFlight: 2, open: () => ({ requests: () => [1, 2, 3, 4] }), answer, repliesOf: (answers) => answers },
    );
    await turn();
    abort.abort();
    await done;
    expect(answer).toHaveBeenCalledTimes(2);
  });

  it('stops waiting for pending answers when the client disconnects', async () => {
    const stream = new TestStream(10);
    const { abort, ended } = open(stream, 3, () => new Promise(() => undefined));
    await turn();
    stream.requests.length = 3;
    abort.abort();
    await turn();
    expect(ended()).toBe(true);
  });

  it('an answer that fails ends the stream with its error, and no rejection escapes', async () => {
    const stream = new TestStream(2);
    const { failures, ended } = open(stream, 3, (request) =>
      request === 0 ? Promise.reject(new Error('malformed')) : Promise.resolve(request),
    );
    await turn();
    expect([failures.map(codeOf), stream.written, ended()]).toEqual([['Error'], [1], true]);
  });
});
