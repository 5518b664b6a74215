import { FakeIo } from '../testing/fake-io.spec-support.js';
import { safeIo } from './safe-io.js';

const utf8 = (latin1: string) => Buffer.from(latin1, 'latin1').toString();

describe.each(['stdout', 'stderr'] as const)('what a command writes to %s', (stream) => {
  function written(data: string | Uint8Array, isTTY: boolean): string {
    const io = new FakeIo();
    io[stream].isTTY = isTTY;
    safeIo(io)[stream].write(data);
    return io[stream].text;
  }

  it.each([true, false])('a string is cleaned (terminal: %s)', (isTTY) => {
    expect(utf8(written('a\u001b[2J\u001b[8m\n', isTTY))).toBe('a\ufffd[2J\n');
  });

  it('bytes are exact in a pipe, and escaped on a terminal', () => {
    const bytes = Buffer.from('\u001b[31m\u009b', 'latin1');
    expect(written(bytes, false)).toBe('\u001b[31m\u009b');
    expect(utf8(written(bytes, true))).toBe('\\u001b[31m\ufffd');
  });
});

it('a prompt is cleaned, and its answer is not', async () => {
  const io = Object.assign(new FakeIo(), { askHidden: (prompt: string) => Promise.resolve(`${prompt}\u0007`) });
  await expect(safeIo(io).askHidden?.('a\u0007: ')).resolves.toBe('a\ufffd: \u0007');
});
