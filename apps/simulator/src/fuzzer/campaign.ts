import { DeclaredFields } from './coverage/declared-fields.js';
import type { LogReport } from './log-runner.js';
import type { Failure } from './shrink.js';

/** The first log that showed one kind of fault. */
export interface Finding extends Failure {
  readonly seed: number;
  /** How many commands the campaign had applied when it met the fault. */
  readonly afterCommands: number;
  /** The number of logs with this kind of fault. */
  logs: number;
}

/** Adds up what random logs have covered and found. A fault ends only its own log. */
export class Campaign {
  logs = 0;
  commands = 0;
  acceptedCommands = 0;
  missingFields: readonly string[] = new DeclaredFields().missing();
  readonly fieldCount = this.missingFields.length;
  readonly pairs = new Set<string>();
  /** The faults, by their kind. */
  readonly findings = new Map<string, Finding>();

  /** Returns a finding if the log shows a new kind of fault. */
  add({ seed, commands, acceptedCommands, pairs, missingFields, failure }: LogReport): Finding | undefined {
    this.logs += 1;
    this.commands += commands;
    this.acceptedCommands += acceptedCommands;
    for (const pair of pairs) this.pairs.add(pair);
    this.missingFields = this.missingFields.filter((path) => missingFields.includes(path));
    if (failure === undefined) return undefined;
    const { kind } = failure.fault;
    const finding = this.findings.get(kind) ?? { ...failure, seed, afterCommands: this.commands, logs: 0 };
    this.findings.set(kind, finding);
    finding.logs += 1;
    return finding.logs === 1 ? finding : undefined;
  }
}
