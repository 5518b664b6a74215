import type { AppliedEntry, CommandEnvelope } from '@synod/jobs';
import type { Cluster } from './cluster/cluster.js';
import { DeclaredFields } from './coverage/declared-fields.js';
import { FeaturePairs } from './coverage/feature-pairs.js';
import { runRandomLog } from './random-log.js';
import type { LogOptions } from './random-log.js';
import type { Failure } from './shrink.js';

/** The result of one log. It is plain data, because it crosses threads. */
export interface LogReport {
  readonly seed: number;
  readonly commands: number;
  readonly acceptedCommands: number;
  /** The pairs of features that have met in this log or an earlier one of the same runner. */
  readonly pairs: readonly string[];
  /** The declared fields that no log of the same runner has had in an accepted command. */
  readonly missingFields: readonly string[];
  /** The situations that this log has reached, of those that the checks count. */
  readonly situations: readonly string[];
  readonly failure: Failure | undefined;
}

/** The kind of all logs of a campaign. Each seed decides the flags that are undefined. */
export type LogKind = Pick<LogOptions, 'isCrowded' | 'hasPipelines' | 'releaseCommit'>;

/** Runs one random log after another, and measures what they cover. */
export class LogRunner {
  private readonly fields = new DeclaredFields();
  private readonly pairs = new FeaturePairs();
  private commands = 0;
  private acceptedCommands = 0;

  constructor(private readonly kind: LogKind) {}

  async run(seed: number): Promise<LogReport> {
    this.pairs.startLog();
    this.commands = 0;
    this.acceptedCommands = 0;
    const situations = new Set<string>();
    const { script, fault } = await runRandomLog(seed, {
      ...this.kind,
      onReached: (situation) => situations.add(situation),
      onApplied: (commands, applied, cluster) => this.count(commands, applied, cluster),
    });
    return {
      seed,
      commands: this.commands,
      acceptedCommands: this.acceptedCommands,
      pairs: this.pairs.reached(),
      missingFields: this.fields.missing(),
      situations: [...situations],
      failure: fault && { script, fault },
    };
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
