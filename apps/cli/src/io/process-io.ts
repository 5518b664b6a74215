import { createInterface } from 'node:readline';
import { outliveTerminal } from '@synod/observability';
import { EXIT } from '../errors/failure.js';
import type { CliIo } from './io.js';
import { whenNpxIsKilled } from './npx.js';

/** Creates the {@link CliIo} of the real process. */
export function processIo(): CliIo {
  const listeners = new Set<(status: number) => void>();
  let lost = false;
  const onError = ({ code, message }: NodeJS.ErrnoException) => {
    // A broken stream emits an error on every write. Handle only the first.
    if (lost) return;
    lost = true;
    const status = code === 'EPIPE' ? EXIT.brokenPipe : EXIT.failure;
    if (code !== 'EPIPE') process.stderr.write(`synod: the output can't be written: ${message}\n`);
    if (listeners.size === 0) process.exit(status);
    for (const listener of [...listeners]) listener(status);
  };
  process.stdout.on('error', onError);
  process.stderr.on('error', onError);
  return {
    stdout: process.stdout,
    stderr: process.stderr,
    stdin: process.stdin,
    askHidden: process.stdin.isTTY ? askHidden : undefined,
    env: process.env,
    quietMs: 2_000,
    onInterrupt(listener) {
      process.on('SIGINT', listener);
      process.on('SIGTERM', listener);
      return () => {
        process.off('SIGINT', listener);
        process.off('SIGTERM', listener);
      };
    },
    runAsService() {
      const die = () => void process.kill(process.pid, 'SIGKILL');
      process.once('disconnect', die);
      // Exit when the parent process (npx) is killed. With an IPC channel to the parent, the `disconnect` handler above
      // does that. Without one, poll for the parent's death.
      const stopPolling = process.connected ? () => undefined : whenNpxIsKilled(die);
      // Keep running when the terminal closes. Closing the terminal kills npx too, which would normally make this
      // process exit. So stop watching npx at that point.
      outliveTerminal(stopPolling);
    },
    onBrokenPipe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

function askHidden(prompt: string): Promise<string> {
  // `output` is deliberately left out, so that the typed secret isn't echoed.
  const lines = createInterface({ input: process.stdin, terminal: true });
  process.stderr.write(prompt);
  return new Promise<string>((resolve) => {
    lines.once('line', resolve);
    lines.once('close', () => resolve(''));
    lines.once('SIGINT', () => process.exit(EXIT.interrupted));
  }).finally(() => {
    lines.close();
    process.stderr.write('\n');
  });
}
