import { FakeIo } from '../testing/fake-io.spec-support.js';
import { LogWriter } from './log-writer.js';

async function written(chunks: readonly (string | Uint8Array)[], isTTY = true): Promise<Buffer> {
  const { stdout } = new FakeIo();
  stdout.isTTY = isTTY;
  const writer = new LogWriter(stdout);
  for (const chunk of chunks) await writer.write(Buffer.from(chunk));
  return Buffer.from(stdout.text, 'latin1');
}

const onTerminal = async (...chunks: (string | Uint8Array)[]) => (await written(chunks)).toString();

describe("a job's output", () => {
  it('a pipe gets every byte', async () => {
    const bytes = Buffer.from(Array.from({ length: 256 }, (_value, index) => index));
    expect(await written([bytes, '\u001b['], false)).toEqual(Buffer.concat([bytes, Buffer.from('\u001b[')]));
  });

  it('a terminal gets colours, tabs, and the codes that redraw a line', async () => {
    const output = '\u001b[1;38;2;1;2;3mok\u001b[m\t1%\r\u001b[K2%\u001b[2K\u001b[1G-\b|\r\n';
    expect(await onTerminal(output)).toBe(output);
  });

  it.each([
    ['a title', 'a\u001b]0;title\u0007b', 'ab'],
    ['the clipboard', 'a\u001b]52;c;cm0=\u001b\\b', 'ab'],
    ["a link's target", '\u001b]8;;https://example.org\u001b\\text\u001b]8;;\u001b\\', 'text'],
    ['a device control string', 'a\u001bP$q"p\u001b\\b', 'ab'],
    ['a move to other lines', 'a\u001b[2J\u001b[H\u001b[3A\u001bMb', 'ab'],
    ['a change of mode', 'a\u001b[?1049h\u001b[>4;2m\u001b(0\u001bcb', 'ab'],
    ['a request for an answer', 'a\u001b[6n\u0005b', 'a\ufffdb'],
    ['a bell, an 8-bit control or a change of direction', '\u0007\u009b2J\u202eé😀', '\ufffd\ufffd2J\ufffdé😀'],
    ['a sequence that the removal of another would complete', '\u001b\u001b[H[2J', '\ufffd[2J'],
    ['a title that never ends', '\u001b]0;a\nb\n', '\ufffd]0;a\nb\n'],
  ])('a terminal never gets %s, wherever the chunks end', async (_what, output, shown) => {
    const bytes = Buffer.from(output);
    for (let cut = 0; cut <= bytes.length; cut += 1) {
      expect(await onTerminal(bytes.subarray(0, cut), bytes.subarray(cut))).toBe(shown);
    }
    expect(await onTerminal(...[...bytes].map((byte) => Uint8Array.of(byte)))).toBe(shown);
  });

  it('a byte that is no UTF-8 is replaced, because a terminal may take it for a control code', async () => {
    expect(await written([Uint8Array.of(0x9b, 0x41)])).toEqual(Buffer.from('\ufffdA'));
  });

  it('a sequence that goes on and on is shown as text instead of being held back', async () => {
    const long = 'x'.repeat(5_000);
    expect(await onTerminal('\u001b]0;', long)).toBe(`\ufffd]0;${long}`);
  });

  it('colours are reset after each chunk, and restored for the next', async () => {
    expect(await onTerminal('\u001b[31m\u001b[1m\u001b[32m\u001b[3', '1ma', 'b\u001b[0m', 'c')).toBe(
      [
        '\u001b[31m\u001b[1m\u001b[32m\u001b[0m',
        '\u001b[31m\u001b[1m\u001b[32m\u001b[31ma\u001b[0m',
        '\u001b[1m\u001b[32m\u001b[31mb\u001b[0m',
        'c',
      ].join(''),
    );
  });
});
