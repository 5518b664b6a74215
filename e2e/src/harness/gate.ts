import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecTaskSpec } from '@synod/client';

/** A file that jobs wait for. A job behind a gate still runs when the test needs it, however slow the test is. */
export class Gate {
  readonly path: string;

  constructor(directory: string) {
    this.path = join(directory, `gate-${randomUUID()}`);
  }

  /** A shell command that returns when the gate is open. */
  get waitCommand(): string {
    return `until [ -e ${this.path} ]; do sleep 0.1; done`;
  }

  /** A task that succeeds when the gate is open. */
  get task(): ExecTaskSpec {
    return { command: 'sh', args: ['-c', this.waitCommand] };
  }

  open(): void {
    writeFileSync(this.path, '');
  }
}
