import { USED_DAYS_MUST_REACH, USED_DAYS_RARE_SITUATIONS } from '../checkers/used-days/rules.js';
import { DeclaredFields } from './coverage/declared-fields.js';
import { PREFETCH_SITUATIONS } from './coverage/prefetch-situations.js';
import { RACE_SITUATIONS } from './coverage/race-situations.js';
import type { LogReport } from './log-runner.js';
import type { Failure } from './shrink.js';

/** The first log that showed one kind of fault. */
export interface Finding extends Failure {
  readonly seed: number;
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
  /** How many logs have reached each of the situations that the checks count. */
  readonly situations = new Map(
    [
      ...Object.keys({ ...USED_DAYS_MUST_REACH, ...USED_DAYS_RARE_SITUATIONS }),
      ...RACE_SITUATIONS,
      ...PREFETCH_SITUATIONS,
    ].map((name) => [name, 0]),
  );
  /** The faults, by their kind. */
  readonly findings = new Map<string, Finding>();

  add(report: LogReport): void {
    const { seed, commands, acceptedCommands, pairs, missingFields, situations, failure } = report;
    this.logs += 1;
    this.commands += commands;
    this.acceptedCommands += acceptedCommands;
    for (const pair of pairs) this.pairs.add(pair);
    for (const name of situations) this.situations.set(name, (this.situations.get(name) ?? 0) + 1);
    this.missingFields = this.missingFields.filter((path) => missingFields.includes(path));
    if (failure === undefined) return;
    const { kind } = failure.fault;
    const finding = this.findings.get(kind) ?? { ...failure, seed, logs: 0 };
    this.findings.set(kind, finding);
    finding.logs += 1;
  }
}
