/* eslint-disable no-control-regex -- escape sequences are the subject */
import { StringDecoder } from 'node:string_decoder';
import { COLOUR_CODE, CONTROL } from '../text/printable.js';
import { writeOut, type Sink } from './io.js';

/**
 * The three forms of an escape sequence in ECMA-48, each without its last character. A control string carries a title,
 * a link, the clipboard or an image. Here it can't span lines, so that a stray start doesn't swallow a log.
 */
const CONTROL_SEQUENCE_START = /\u001b\[[0-?]*[ -/]*/u.source;
const CONTROL_STRING_START = /\u001b[\]PX^_][^\u0007\u001b\n]*/u.source;
const SHORT_SEQUENCE_START = /\u001b(?![[\]PX^_])[ -/]*/u.source;

const CODES = new RegExp(
  [
    `${CONTROL_SEQUENCE_START}[@-~]`,
    `${CONTROL_STRING_START}(?:\\u0007|\\u001b\\\\)`,
    `${SHORT_SEQUENCE_START}[0-~]`,
    `(?![\\t\\n\\r\\u0008])${CONTROL.source}`,
  ].join('|'),
  'gu',
);
const UNFINISHED_SEQUENCE = new RegExp(
  `(?:${CONTROL_SEQUENCE_START}|${CONTROL_STRING_START}\\u001b?|${SHORT_SEQUENCE_START})$`,
  'u',
);

/** Matches the sequences with which a progress bar redraws its line: erase in the line, and move to a column. */
const REDRAW_CODE = /^\u001b\[(?:[012]?K|\d{0,3}G)$/u;
const RESET_CODE = /^\u001b\[0*m$/u;
const RESET = '\u001b[0m';

/** The longest sequence that may wait for the next chunk, or count as a colour. A longer start is shown as text. */
const MAX_SEQUENCE_CHARACTERS = 4_096;
/** How many different colour codes carry over to the next chunk. The oldest are forgotten. */
const MAX_ACTIVE_COLOURS = 32;

/**
 * Writes a job's output. A file or a pipe gets the exact bytes. A terminal gets the text, its colours, and the codes
 * that redraw the current line. Other escape sequences are removed, and other control characters become U+FFFD.
 */
export class LogWriter {
  private readonly decoder = new StringDecoder();
  /** The start of an escape sequence at the end of the previous chunk. */
  private unfinished = '';
  /** The colour codes since the last reset, in the order of their latest use. Repeating them restores the style. */
  private readonly activeColours = new Set<string>();

  constructor(private readonly sink: Sink) {}

  /** Resolves when the chunk is flushed. A chunk may end within a character or an escape sequence. */
  write(chunk: Uint8Array): Promise<void> {
    return writeOut(this.sink, this.sink.isTTY === true ? this.forTerminal(chunk) : chunk);
  }

  /**
   * Each chunk restores the job's colours and resets them at its end. So they never reach a note between two chunks,
   * or the shell's prompt, even if the CLI is killed.
   */
  private forTerminal(chunk: Uint8Array): string {
    const restore = [...this.activeColours].join('');
    const text = this.finishedText(chunk).replaceAll(CODES, (code) => this.filter(code));
    return restore + text + (this.activeColours.size === 0 ? '' : RESET);
  }

  private finishedText(chunk: Uint8Array): string {
    const text = this.unfinished + this.decoder.write(chunk);
    this.unfinished = UNFINISHED_SEQUENCE.exec(text.slice(-MAX_SEQUENCE_CHARACTERS))?.[0] ?? '';
    return text.slice(0, text.length - this.unfinished.length);
  }

  private filter(code: string): string {
    if (code.length === 1) return '\ufffd';
    if (REDRAW_CODE.test(code)) return code;
    if (!COLOUR_CODE.test(code) || code.length > MAX_SEQUENCE_CHARACTERS) return '';
    this.rememberColour(code);
    return code;
  }

  private rememberColour(code: string): void {
    if (RESET_CODE.test(code)) return this.activeColours.clear();
    this.activeColours.delete(code);
    this.activeColours.add(code);
    const [oldest = ''] = this.activeColours;
    if (this.activeColours.size > MAX_ACTIVE_COLOURS) this.activeColours.delete(oldest);
  }
}
