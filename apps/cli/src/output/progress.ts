import type { CliIo, Sink } from '../io/io.js';
import { printableLine, withOwnCodes } from '../text/printable.js';

const BAR_CELLS = 24;
const CLEAR_LINE = withOwnCodes('\r\u001b[K');

/** A progress bar. It is drawn only on a terminal, so it never ends up in files or pipes. */
export class ProgressBar {
  /** Whether the sink is a terminal that can show the bar. */
  readonly isShown: boolean;
  private visible = false;

  constructor(
    private readonly sink: Sink,
    env: CliIo['env'],
    private readonly total: number,
    private readonly noun: string,
  ) {
    this.isShown = sink.isTTY === true && env['TERM'] !== 'dumb' && total > 0;
  }

  /** Redraws the bar. `note` is extra text, such as the number of failed jobs. */
  update(done: number, note = ''): void {
    if (!this.isShown) return;
    const cells = Math.floor((Math.min(done, this.total) / this.total) * BAR_CELLS);
    const bar = `${'█'.repeat(cells)}${'░'.repeat(BAR_CELLS - cells)}`;
    const text = `${bar} ${done}/${this.total} ${this.noun}${note === '' ? '' : `, ${printableLine(note)}`}`;
    this.sink.write(`${CLEAR_LINE}${text.slice(0, Math.max(1, (this.sink.columns ?? 80) - 1))}`);
    this.visible = true;
  }

  /** Erases the bar so that a line can be printed. The next update draws it again. */
  hide(): void {
    if (!this.visible) return;
    this.sink.write(CLEAR_LINE);
    this.visible = false;
  }
}
