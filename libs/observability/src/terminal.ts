import { closeSync } from 'node:fs';

/** Keeps the process running when its terminal closes. `onClosed` is called on the first SIGHUP. */
export function outliveTerminal(onClosed: () => void = () => undefined): void {
  process.on('SIGHUP', () => undefined);
  process.once('SIGHUP', () => {
    onClosed();
    process.once('exit', closeStreams);
  });
}

/**
 * Closes the standard streams. On exit, Node resets the terminal of each open one, and aborts if the terminal is gone.
 */
function closeStreams(): void {
  for (const fd of [0, 1, 2]) {
    try {
      closeSync(fd);
    } catch {
      // It was closed already.
    }
  }
}
