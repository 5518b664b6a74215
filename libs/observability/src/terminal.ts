import { closeSync } from 'node:fs';

/** Keeps the process running when its terminal closes. `onClosed` is called on the first SIGHUP. */
export function outliveTerminal(onClosed: () => void = () => undefined): void {
  process.on('SIGHUP', () => undefined);
  process.once('SIGHUP', () => {
    onClosed();
    process.once('exit', closeStreams);
  });
}

/** On exit, Node resets its terminal and aborts if the terminal is gone. It skips descriptors that are closed. */
function closeStreams(): void {
  for (const fd of [0, 1, 2]) {
    try {
      closeSync(fd);
    } catch {
      // It was closed already.
    }
  }
}
