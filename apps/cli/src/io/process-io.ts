import { createInterface } from 'node:readline';
import { outliveTerminal } from '@synod/observability';
import { EXIT } from '../errors/failure.js';
import type { CliIo } from './io.js';
import { whenNpxIsKilled } from './npx.js';

/** The real process. */
export function processIo(): CliIo {
  const listeners = new Set<(status: number) => void>();
  let lost = false;
  const onError = ({ code, message }: NodeJS.ErrnoException) => {
    // A stream that is broken says so again with each write.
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
      // With a channel it is for the process at its other end to look.
      const stopPolling = process.connected ? () => undefined : whenNpxIsKilled(die);
      // A terminal that closes ends npx as well.
      outliveTerminal(stopPolling);
    },
    onBrokenPipe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

function askHidden(prompt: string): Promise<string> {
  // Without an output, what is typed is not shown.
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
