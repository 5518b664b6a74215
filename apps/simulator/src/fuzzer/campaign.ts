import type { AppliedEntry, CommandEnvelope } from '@synod/jobs';
import type { Cluster } from './cluster/cluster.js';
import { DeclaredFields } from './coverage/declared-fields.js';
import { FeaturePairs } from './coverage/feature-pairs.js';
import { runRandomLog } from './random-log.js';
import type { Failure } from './shrink.js';

/** The first log that showed one kind of fault. */
export interface Finding extends Failure {
  readonly seed: number;
  /** How many commands the campaign had applied when it met the fault. */
  readonly afterCommands: number;
  /** The number of logs with this kind of fault. */
  logs: number;
}

/** Runs random logs, and adds up what they have covered and found. A fault ends only its own log. */
export class Campaign {
  logs = 0;
  commands = 0;
  acceptedCommands = 0;
  readonly fields = new DeclaredFields();
  readonly pairs = new FeaturePairs();
  /** The faults, by their kind. */
  readonly findings = new Map<string, Finding>();

  constructor(private readonly isCrowded?: boolean) {}

  /** Runs one log. Returns a finding if the log shows a new kind of fault. */
  async run(seed: number): Promise<Finding | undefined> {
    this.pairs.startLog();
    const { script, fault } = await runRandomLog(seed, {
      isCrowded: this.isCrowded,
      onApplied: (commands, applied, cluster) => this.count(commands, applied, cluster),
    });
    this.logs += 1;
    if (fault === undefined) return undefined;
    const finding = this.findings.get(fault.kind) ?? { script, fault, seed, afterCommands: this.commands, logs: 0 };
    this.findings.set(fault.kind, finding);
    finding.logs += 1;
    return finding.logs === 1 ? finding : undefined;
  }

  private count(commands: readonly CommandEnvelope[], { replies, events }: AppliedEntry, cluster: Cluster): void {
    this.commands += commands.length;
    for (const [index, { body }] of commands.entries()) {
      if (replies[index]?.type === 'refused') continue;
      this.acceptedCommands += 1;
      this.fields.accepted(body);
      this.pairs.accepted(body);
    }
    for (const jobId of new Set(events.flatMap((event) => ('jobId' in event ? event.jobId : [])))) {
      const job = cluster.findJob(jobId);
      if (job !== undefined) this.pairs.changed(job);
    }
  }
}
