/** Beyond this size, the held lines are written, because repeating a line is better than losing it. */
const MAX_HELD_CHARACTERS = 256 * 1024;
const LINE_OVERHEAD_CHARACTERS = 100;

/**
 * Leaves out the log lines that a replay repeats. While the journal has entries that the handler has not reached, lines
 * are held. Reaching such an entry shows that an earlier attempt has written the held lines, so they are dropped.
 */
export class ReplayLog {
  private held: (() => void)[] = [];
  private heldCharacters = 0;

  constructor(private remainingEntries: number) {}

  /** Calls `write` at once if the replay is over. Otherwise the line is held, and later written or dropped. */
  add(text: string, write: () => void): void {
    if (this.remainingEntries === 0) return write();
    this.held.push(write);
    this.heldCharacters += text.length + LINE_OVERHEAD_CHARACTERS;
    if (this.heldCharacters > MAX_HELD_CHARACTERS) this.writeHeld();
  }

  entryReplayed(): void {
    this.remainingEntries = Math.max(0, this.remainingEntries - 1);
    this.held = [];
    this.heldCharacters = 0;
  }

  /** Call this when the handler does something new, or its attempt ends. */
  endReplay(): void {
    this.remainingEntries = 0;
    this.writeHeld();
  }

  private writeHeld(): void {
    this.heldCharacters = 0;
    for (const write of this.held.splice(0)) write();
  }
}
