import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecTaskSpec } from '@synod/client';

/**
 * Keeps jobs running until the test releases them, however slow the test is. The jobs wait for a file to appear, and
 * `open()` creates that file.
 */
export class Gate {
  readonly path: string;

  constructor(directory: string) {
    this.path = join(directory, `gate-${randomUUID()}`);
  }

  /** A shell command that blocks until the test calls `open()`. */
  get waitCommand(): string {
    return `until [ -e ${this.path} ]; do sleep 0.1; done`;
  }

  /** A task that keeps running until the test calls `open()`, and then succeeds. */
  get task(): ExecTaskSpec {
    return { command: 'sh', args: ['-c', this.waitCommand] };
  }

  open(): void {
    writeFileSync(this.path, '');
  }
}
