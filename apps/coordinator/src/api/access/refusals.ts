import { appendFile, rename, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock, Logger } from '@synod/base';

export interface Refusal {
  readonly principal: string;
  readonly address: string;
  readonly method: string;
  readonly reason: string;
}

export interface RefusedCaller extends Refusal {
  readonly calls: number;
  readonly lastAtMs: number;
}

export const REFUSALS_FILE = 'refusals.log';
const MAX_FILE_BYTES = 4 * 1024 * 1024;
/** The most log lines about refused calls that may wait for the disk. Further refusals are counted but not logged. */
const MAX_UNWRITTEN = 1_000;
const MAX_CALLERS = 1_000;

/**
 * Records the calls that this coordinator refused. Even an unauthenticated caller can cause any number of refusals. So
 * the records stay on this coordinator instead of being replicated, and their memory and disk use is bounded.
 */
export class Refusals {
  /** The callers that were refused, ordered by the time of their last call, oldest first. */
  private readonly callers = new Map<string, RefusedCaller>();
  private readonly file: string;
  private unwritten: object[] = [];
  private leftOut = 0;
  private writing: Promise<void> | undefined;
  private isFailing = false;

  constructor(
    directory: string,
    private readonly modules: { readonly clock: Pick<Clock, 'wallMs'>; readonly logger: Logger },
    private readonly maxFileBytes = MAX_FILE_BYTES,
  ) {
    this.file = join(directory, REFUSALS_FILE);
  }

  /**
   * Adds a refusal to the per-caller counts, without writing it to the log file. This is also used for calls that were
   * let through, but would have been refused if the cluster required access tokens.
   */
  count({ principal, address, method }: Omit<Refusal, 'reason'>, reason: string, calls = 1): void {
    const key = `${principal}\n${address}\n${reason}`;
    const before = this.callers.get(key)?.calls ?? 0;
    this.callers.delete(key);
    this.callers.set(key, {
      principal,
      address,
      method,
      reason,
      calls: before + calls,
      lastAtMs: this.modules.clock.wallMs(),
    });
    if (this.callers.size > MAX_CALLERS) this.callers.delete(this.callers.keys().next().value ?? '');
  }

  /** Counts a refusal for the access report, and appends it to the log file as a line of JSON. */
  record(caller: Omit<Refusal, 'reason'>, reason: string): void {
    this.count(caller, reason);
    const { principal, address, method } = caller;
    const at = new Date(this.modules.clock.wallMs()).toISOString();
    if (this.unwritten.length < MAX_UNWRITTEN) this.unwritten.push({ at, reason, method, principal, address });
    else this.leftOut += 1;
    this.writing ??= this.write();
  }

  report(): readonly RefusedCaller[] {
    return [...this.callers.values()];
  }

  async written(): Promise<void> {
    await this.writing;
  }

  private async write(): Promise<void> {
    while (this.unwritten.length > 0) {
      const lines = [...this.unwritten, ...(this.leftOut > 0 ? [{ leftOut: this.leftOut }] : [])];
      this.unwritten = [];
      this.leftOut = 0;
      try {
        await appendFile(this.file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''), { mode: 0o600 });
        if ((await stat(this.file)).size > this.maxFileBytes) await rename(this.file, `${this.file}.1`);
        this.isFailing = false;
      } catch (error) {
        if (!this.isFailing)
          this.modules.logger.warn({ error, file: this.file }, 'could not write to the refusals log');
        this.isFailing = true;
      }
    }
    this.writing = undefined;
  }
}
