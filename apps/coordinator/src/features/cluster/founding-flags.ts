// Some flags apply only when a cluster is founded. An operator who changes one later expects an effect that it can't have.
import type { CancelTimer, Logger, Timers } from '@synod/base';
import type { AccessMode } from '@synod/jobs';
import type { ReadGate } from '../../kernel/leadership/read-gate.js';

/** The values of the founding flags. A flag that was not given is undefined. */
export interface FoundingFlags {
  readonly access?: AccessMode | undefined;
  readonly clusterName?: string | undefined;
}

export interface FoundingFlagModules {
  readonly clusterId: string;
  readonly accessMode: () => AccessMode;
  readonly reads: Pick<ReadGate, 'pass'>;
  readonly timers: Timers;
  readonly logger: Logger;
}

const READ_TIMEOUT_MS = 5_000;
const RETRY_MS = 200;

/** Compares this coordinator's founding flags with the cluster that it belongs to. */
export class FoundingFlagCheck {
  private cancelRetry: CancelTimer | undefined;
  private isStopped = false;

  constructor(
    private readonly flags: FoundingFlags,
    private readonly modules: FoundingFlagModules,
  ) {}

  /** Returns a sentence for each flag that differs from the cluster. */
  warnings(): string[] {
    const { access, clusterName } = this.flags;
    const { clusterId, accessMode } = this.modules;
    const warnings: string[] = [];
    if (access !== undefined && access !== accessMode()) {
      const fact = access === 'tokens' ? 'is open to anyone who can connect' : 'requires tokens';
      warnings.push(
        `--access ${access} applies only to a new cluster, and this one ${fact}: ` +
          `run synod cluster access ${access}, or remove the flag`,
      );
    }
    // A cluster's id is its name, a dash and a digest.
    const name = clusterId.slice(0, clusterId.lastIndexOf('-'));
    if (clusterName !== undefined && clusterName !== name) {
      warnings.push(
        `--cluster-name ${clusterName} applies only to a new cluster, and this one keeps the name ${name}: ` +
          'remove the flag, or check that --data and --join name the right cluster',
      );
    }
    return warnings;
  }

  /** Logs the warnings once this coordinator has caught up, because its stored access mode may be outdated. */
  start(): void {
    const { access, clusterName } = this.flags;
    if (access === undefined && clusterName === undefined) return;
    const { reads, timers, logger } = this.modules;
    reads.pass(READ_TIMEOUT_MS).then(
      () => {
        for (const warning of this.warnings()) logger.warn({ warning }, 'a flag has no effect on this cluster');
      },
      () => {
        if (!this.isStopped) this.cancelRetry = timers.after(RETRY_MS, () => this.start());
      },
    );
  }

  stop(): void {
    this.isStopped = true;
    this.cancelRetry?.();
  }
}
