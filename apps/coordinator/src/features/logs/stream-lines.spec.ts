import fc from 'fast-check';
import { StreamLines } from './stream-lines.js';
import type { Line, StreamSource } from './stream-lines.js';

function sourceOf(data: Buffer, keptFrom = 0): StreamSource {
  return {
    size: data.length,
    read: async (from, to) => ({
      position: Math.max(from, keptFrom),
      data: data.subarray(Math.max(from, keptFrom), to),
      times: [],
    }),
  };
}

/** Reads all lines in pages of three, with a new reader for each page. Returns them oldest first. */
async function paged(source: StreamSource, place: number, backwards: boolean, search = ''): Promise<Line[]> {
  const lines: Line[] = [];
  for (let more = true; more;) {
    const reader = new StreamLines(source, place, { backwards, search, count: 3 });
    for (let taken = 0; taken < 3; taken += 1) {
      const line = await reader.peek();
      if (line !== undefined) lines.push(line);
      reader.take();
    }
    place = reader.reached;
    more = reader.hasMore;
  }
  return backwards ? lines.reverse() : lines;
}

const anyPart = fc.oneof(
  fc.constantFrom('\n', '\n\n', 'short\n'),
  fc
    .tuple(fc.constantFrom('x', 'é', '😀'), fc.oneof(fc.nat(40_000), fc.integer({ min: 16_376, max: 16_390 })))
    .map(([letter, count]) => letter.repeat(count)),
);

describe('the lines of a stream', () => {
  it('cover the stream exactly once and are split the same way, from any position in either direction', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(anyPart, { maxLength: 8 }), fc.nat(1_000), async (parts, thousandth) => {
        const source = sourceOf(Buffer.from(parts.join('')));
        const place = Math.floor((source.size * thousandth) / 1_000);
        const lines = [...(await paged(source, place, true)), ...(await paged(source, place, false))];
        expect(lines.map(({ text, partial }) => (partial ? text : `${text}\n`)).join('') === parts.join('')).toBe(true);
        expect(lines.map(({ position }) => position)).toEqual(
          (await paged(source, 0, false)).map(({ position }) => position),
        );
      }),
    );
  });

  it.each([
    ['a colour', '\x1b[31mERROR\x1b[0m: disk full'],
    ['colours inside a word', '\x1b[1;38;5;196mER\x1b[m\x1b[KROR\x1b(B\x1b[m: disk full'],
    ['a link', '\x1b]8;;file:///log\x1b\\ERROR\x1b]8;;\x07: disk full'],
  ])('are searched without %s, and returned unchanged', async (_, line) => {
    const source = sourceOf(Buffer.from(`\x1b]0;cut off\n${line}\n\x1b[32mok\x07\n`));
    expect((await paged(source, 0, false, 'error: disk')).map(({ text }) => text)).toEqual([line]);
    expect(await paged(source, 0, false, '32m')).toEqual([]);
  });

  it('are searched beyond the scan limit of one response', async () => {
    const source = sourceOf(Buffer.from(`An ERROR\r\n${`${'x'.repeat(999)}\n`.repeat(20_000)}error two`));
    for (const backwards of [false, true]) {
      const found = await paged(source, backwards ? Infinity : 0, backwards, 'error');
      expect(found.map(({ text }) => text)).toEqual(['An ERROR', 'error two']);
    }
  });

  it('begin where the output is still kept', async () => {
    const source = sourceOf(Buffer.from(`${'gone\n'.repeat(100_000)}a\nb\n`), 500_000);
    expect(await paged(source, 0, false)).toMatchObject([{ text: 'a' }, { text: 'b' }]);
    expect(await paged(source, Infinity, true)).toMatchObject([{ text: 'a' }, { text: 'b' }]);
  });
});
