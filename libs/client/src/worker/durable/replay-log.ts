/** A replay that logs more than this writes its lines, and so repeats some. */
const MAX_HELD_CHARACTERS = 256 * 1024;
const LINE_OVERHEAD_CHARACTERS = 100;

/**
 * Leaves out the log lines that a replay repeats. While the journal has entries that the handler has not reached, lines
 * are held. Reaching such an entry shows that an earlier attempt has written them.
 */
export class ReplayLog {
  private held: (() => void)[] = [];
  private heldCharacters = 0;

  constructor(private remainingEntries: number) {}

  /** Calls `write` now, later or never. */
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
