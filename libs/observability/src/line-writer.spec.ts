import { LineWriter, MAX_QUEUED_BYTES } from './line-writer.js';

/** A reader that takes `roomBytes` more bytes, and then fails each write with `code`. */
class Reader {
  text = '';
  roomBytes = 0;
  code = 'EAGAIN';

  readonly writer = new LineWriter(
    (bytes) => this.take(bytes),
    (count) => `dropped ${count}\n`,
  );

  private take(bytes: Uint8Array): number {
    if (this.roomBytes === 0) throw Object.assign(new Error(this.code), { code: this.code });
    const taken = bytes.subarray(0, Math.min(this.roomBytes, bytes.length));
    this.roomBytes -= taken.length;
    this.text += Buffer.from(taken).toString();
    return taken.length;
  }
}

/** A line of which four fill the queue. It has half as many characters as bytes. */
const largeLine = (mark: string) => `${mark}${'é'.repeat(MAX_QUEUED_BYTES / 8 - 1)}\n`;

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

test('a line is written before the call returns while the reader keeps up', () => {
  const reader = new Reader();
  reader.roomBytes = Infinity;
  reader.writer.write('one\n');
  expect(reader.text).toBe('one\n');
  expect(jest.getTimerCount()).toBe(0);
});

test.each(['EAGAIN', 'EPIPE', 'ENOSPC'])(
  'after %s, a started line is finished, the oldest lines beyond the bound in bytes are counted, and the rest follow',
  (code) => {
    const reader = new Reader();
    reader.code = code;
    reader.roomBytes = 3;
    reader.writer.write('started\n');
    for (const mark of 'abcdef') reader.writer.write(largeLine(mark));
    expect(reader.writer.droppedLines).toBe(2);

    reader.roomBytes = Infinity;
    jest.runAllTimers();
    expect(reader.text.replace(/é+/g, '')).toBe('started\ndropped 2\nc\nd\ne\nf\n');
  },
);

test('a flush gives up at once when the reader is gone', () => {
  const reader = new Reader();
  reader.code = 'EPIPE';
  reader.writer.write('last\n');
  // The clock stands still, so a flush that waited would never return.
  reader.writer.flush();
  expect(reader.text).toBe('');
});

test('a flush takes one second at most, and skips to the last line for a reader that is too slow for the rest', () => {
  const reader = new Reader();
  for (let count = 0; count < 1_000; count += 1) reader.writer.write(`${'x'.repeat(999)}\n`);
  reader.writer.write('last\n');
  const startMs = performance.now();
  const wait = jest.spyOn(Atomics, 'wait').mockImplementation(() => {
    now.mockReturnValue(performance.now() + 1);
    reader.roomBytes = 100;
    return 'timed-out';
  });
  const now = jest.spyOn(performance, 'now').mockReturnValue(startMs);
  reader.writer.flush();
  expect(performance.now() - startMs).toBeLessThanOrEqual(1_000);
  expect(reader.text).toMatch(/\ndropped \d+\n(x+\n)*last\n$/);
  wait.mockRestore();
  now.mockRestore();
});
