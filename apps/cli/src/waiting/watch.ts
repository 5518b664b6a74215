import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { option } from '@synod/config';
import type { Command } from 'commander';
import { EXIT } from '../errors/failure.js';
import { checked } from '../flags/flags.js';
import type { CliSession } from '../session/session.js';

const every = option.durationMs({ summary: '', minMs: 200, maxMs: 3_600_000 });
const DEFAULT_EVERY_MS = 2_000;

/**
 * The parsed `--watch` flag. `watch` is the refresh interval in milliseconds, or true if the flag was given without an
 * interval.
 */
export interface WatchFlags {
  readonly watch?: number | true;
}

export function addWatchFlag(command: Command): Command {
  return command.option('--watch [duration]', 'refresh at this interval (default 2s) until Ctrl-C', (text: string) =>
    checked('--watch', every)(text),
  );
}

/**
 * Calls `render` once or, with `--watch`, repeatedly until Ctrl-C. On a terminal, each refresh replaces the previous
 * one. With JSON output each refresh is one line, and with YAML one document.
 */
export async function watching(session: CliSession, { watch }: WatchFlags, render: () => Promise<void>): Promise<void> {
  if (watch === undefined) return render();
  session.beginWatch();
  const everyMs = watch === true ? DEFAULT_EVERY_MS : watch;
  const interruption = new AbortController();
  const { signal } = interruption;
  const interrupted = once(signal, 'abort');
  const stopListening = session.io.onInterrupt(() => interruption.abort());
  try {
    for (;;) {
      await Promise.race([interrupted, render()]);
      await pause(everyMs, undefined, { signal });
    }
  } catch (error) {
    if (!signal.aborted) throw error;
    session.exitStatus = EXIT.interrupted;
  } finally {
    stopListening();
  }
}
