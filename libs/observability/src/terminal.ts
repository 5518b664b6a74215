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
 * Closes stdin, stdout and stderr. When Node exits, it restores the terminal settings of each of these that is still
 * open. If the terminal has been closed, that fails and Node aborts.
 */
function closeStreams(): void {
  for (const fd of [0, 1, 2]) {
    try {
      closeSync(fd);
    } catch {
      // The file descriptor was already closed.
    }
  }
}
