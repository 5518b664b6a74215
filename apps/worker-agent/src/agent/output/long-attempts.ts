import { join } from 'node:path';
import type { Clock } from '@synod/base';
import { LONG_ATTEMPT_MS } from '@synod/wire';
import type { AttemptProcess } from '../../shared/protocol/guard-protocol.js';
import { errnoOf } from '../../shared/platform/platform.js';
import { attemptDirectory, type DataDirectory } from '../../shared/storage/data-directory.js';
import { streamEnd } from '../../shared/output/segments.js';

/** How often the files of a long attempt are checked for as long as it is silent. */
const CHECK_INTERVAL_MS = 1_000;

/** Finds the running attempts whose output the cluster should copy: those that are long and have written some. */
export class LongAttempts {
  /** When each long attempt is checked next, by key. Infinity once it has written output. */
  #checks = new Map<string, number>();

  constructor(
    readonly directory: DataDirectory,
    readonly clock: Clock,
    readonly longMs = LONG_ATTEMPT_MS,
  ) {}

  withOutput(running: readonly AttemptProcess[]): AttemptProcess[] {
    const nowMs = this.clock.wallMs();
    const long = running.filter(({ startedAtMs }) => nowMs - startedAtMs >= this.longMs);
    this.#checks = new Map(long.map(({ key }) => [key, this.#nextCheckMs(key, nowMs)]));
    return long.filter(({ key }) => this.#checks.get(key) === Infinity);
  }

  #nextCheckMs(key: string, nowMs: number): number {
    const dueMs = this.#checks.get(key) ?? nowMs;
    if (nowMs < dueMs) return dueMs;
    return this.#hasOutput(key) ? Infinity : nowMs + CHECK_INTERVAL_MS;
  }

  #hasOutput(key: string): boolean {
    const { root } = attemptDirectory(this.directory, key);
    try {
      return streamEnd(join(root, 'stdout')) > 0 || streamEnd(join(root, 'stderr')) > 0;
    } catch (error) {
      // A failing disk must not stop the agent. The next check tries again.
      if (errnoOf(error) === '') throw error;
      return false;
    }
  }
}
