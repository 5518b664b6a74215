import { constants } from 'node:os';
import { createInterface } from 'node:readline';
import { killSelf, outliveTerminal, standardError, standardOutput } from '@synod/observability';
import { EXIT } from '../errors/failure.js';
import type { CliIo, Sink } from './io.js';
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
  if (process.pid === 1) exitOnUnhandledSignals();
  let stdout: Sink = process.stdout;
  let stderr: Sink = process.stderr;
  return {
    get stdout() {
      return stdout;
    },
    get stderr() {
      return stderr;
    },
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
      process.once('disconnect', killSelf);
      // Exit when the parent process (npx) is killed. With an IPC channel to the parent, the `disconnect` handler above
      // does that. Without one, poll for the parent's death.
      const stopPolling = process.connected ? () => undefined : whenNpxIsKilled(killSelf);
      // Keep running when the terminal closes. Closing the terminal kills npx too, which would normally make this
      // process exit. So stop watching npx at that point.
      outliveTerminal(stopPolling);
    },
    useOutputAsLog() {
      stdout = logSink(standardOutput());
      stderr = logSink(standardError());
    },
    onBrokenPipe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

function logSink(writer: { write(line: string): void }): Sink {
  return {
    write(data, done) {
      if (data.length > 0) writer.write(Buffer.from(data).toString());
      done?.();
      return true;
    },
  };
}

/**
 * Exits on a signal that no command is listening for. That is the default for any other process, but the kernel drops
 * such a signal to the first process of a container, so Ctrl-C and `docker stop` would do nothing.
 */
function exitOnUnhandledSignals(): void {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(128 + constants.signals[signal]);
    });
  }
}

/** How long the next line of a pasted text may take to arrive. */
const PASTE_GAP_MS = 50;

function askHidden(prompt: string): Promise<string> {
  // `output` is deliberately left out, so that the typed secret isn't echoed.
  const lines = createInterface({ input: process.stdin, terminal: true });
  process.stderr.write(prompt);
  return new Promise<string>((resolve) => {
    // The rest of a pasted text is read too. Otherwise it would be dropped in silence, or be run by the shell.
    const entered: string[] = [];
    const finish = () => resolve([...entered, lines.line].join('\n').replace(/\n+$/, ''));
    let timer: NodeJS.Timeout | undefined;
    lines.on('line', (line) => {
      entered.push(line);
      clearTimeout(timer);
      timer = setTimeout(finish, PASTE_GAP_MS);
    });
    lines.once('close', () => resolve(entered.join('\n')));
    lines.once('SIGINT', () => process.exit(EXIT.interrupted));
  }).finally(() => {
    lines.close();
    process.stderr.write('\n');
  });
}
