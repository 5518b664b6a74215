import { printable, printableLine, withEscapedControls } from '../text/printable.js';
import type { CliIo, Sink } from './io.js';

/**
 * Returns the same process interface, except that nothing written to it can control a terminal. Commands get only this
 * form, so they clean nothing themselves. What happens to a write depends on its type:
 *
 * - A string is a description. It is always cleaned, because a pipe often ends at a terminal too.
 * - Bytes are data, such as JSON or a result. A file or a pipe gets them exactly, and a terminal gets them with their
 *   control characters escaped.
 */
export function safeIo(io: CliIo): CliIo {
  const { askHidden } = io;
  const overrides: Partial<CliIo> = {
    stdout: safeSink(() => io.stdout),
    stderr: safeSink(() => io.stderr),
    askHidden: askHidden && ((prompt) => askHidden(printableLine(prompt))),
  };
  return Object.setPrototypeOf(overrides, io) as CliIo;
}

/** The sink is looked up for each use, because `useOutputAsLog` replaces it. */
function safeSink(sink: () => Sink): Sink {
  return {
    get isTTY() {
      return sink().isTTY;
    },
    get columns() {
      return sink().columns;
    },
    write(data, done) {
      if (typeof data === 'string') return sink().write(printable(data), done);
      return sink().write(sink().isTTY === true ? dataForTerminal(data) : data, done);
    },
  };
}

/** Decodes data as UTF-8, and escapes its control characters. An invalid byte could be a control code, and is replaced. */
export function dataForTerminal(data: Uint8Array): Buffer {
  return Buffer.from(withEscapedControls(Buffer.from(data).toString()));
}
