import { createReadStream } from 'node:fs';
import type { Clock, Logger } from '@synod/base';
import { UsageError } from '@synod/config';
import { encodeStateChange } from '@synod/contracts';
import type { JobsStateMachine, Omission } from '@synod/jobs';
import type { CheckpointRecord } from '@synod/storage';
import type { Durable } from '../../kernel/storage/data-directory.js';
import { replaceCheckpoint } from '../../kernel/state/replace-checkpoint.js';
import { restoreState } from '../../kernel/state/restore-state.js';
import type { RestoreModules } from '../../kernel/state/restore-state.js';
import { restoreKeys } from '../secrets/index.js';
import { asBackupDamage, openBackup } from './backup-content.js';
import type { BackupContent, HistoryChunk } from './backup-content.js';
import { BackupError } from './backup-file.js';
import type { BackupHeader } from './backup-file.js';

/** How many bytes of finished jobs are buffered before they are written. */
const WRITE_BATCH_BYTES = 4 * 2 ** 20;

/** Writes a backup's finished jobs to the history in batches. */
class HistoryWriter {
  private blocks: { readonly slot: number; readonly part: number; readonly records: Uint8Array }[] = [];
  private bytes = 0;

  constructor(private readonly history: Durable['history']) {}

  async add({ slot, part, data }: HistoryChunk): Promise<void> {
    this.blocks.push({ slot, part, records: data });
    this.bytes += data.length;
    if (this.bytes >= WRITE_BATCH_BYTES) await this.write();
  }

  async write(): Promise<void> {
    const last = this.blocks.at(-1);
    if (last !== undefined) await this.history.fetched(this.blocks, { slot: last.slot, part: last.part + 1 });
    this.blocks = [];
    this.bytes = 0;
  }
}

/** Reads a backup file, in which the state comes before the finished jobs. */
export class BackupReader {
  private constructor(
    private readonly path: string,
    private readonly content: BackupContent,
  ) {}

  get header(): BackupHeader {
    return this.content.header;
  }

  /** A `path` of `-` means standard input. Throws UsageError if the file is not a backup or the passphrase is wrong. */
  static async open(path: string, passphrase: string): Promise<BackupReader> {
    const source = path === '-' ? process.stdin : createReadStream(path, { highWaterMark: 2 ** 20 });
    try {
      return new BackupReader(path, await openBackup(source, passphrase));
    } catch (error) {
      throw asUsageError(path, error);
    }
  }

  /**
   * Restores the replicated state and the finished jobs into a newly formatted data directory, and returns the state.
   * The backup's records are copied into the checkpoint as they are, and are then loaded as at any start. If that fails,
   * the caller must empty the directory. The restored cluster's log starts after slot `log.identity.base`. The cluster
   * starts no jobs until an operator runs `synod cluster release`.
   */
  async restoreInto(
    { checkpoint, history, log }: Pick<Durable, 'checkpoint' | 'history' | 'log'>,
    modules: RestoreModules & { readonly clock: Clock; readonly logger: Logger },
    secretsKeyFile: string | undefined,
  ): Promise<JobsStateMachine> {
    const { header, content } = this;
    const finished = new HistoryWriter(history);
    async function* records(): AsyncGenerator<readonly CheckpointRecord[]> {
      let removals: Uint8Array | undefined;
      yield* content.records(
        (chunk) => finished.add(chunk),
        (data) => (removals = data),
      );
      await finished.write();
      await history.inheritRemovals(removals);
    }
    let machine: JobsStateMachine;
    try {
      await checkpoint.replace(header, records());
      machine = await restoreState(header, checkpoint.records(), modules);
    } catch (error) {
      throw asUsageError(this.path, asBackupDamage(error));
    }
    await restoreKeys(machine, content.secretsKeys, secretsKeyFile);
    const { lostJobRecords } = header;
    if (lostJobRecords !== undefined) {
      modules.logger.warn(
        { lostJobRecords },
        'the backup lacks some finished jobs: the cluster had lost their records',
      );
      await history.inheritLosses({ fromSlot: 0, throughSlot: header.slot }, lostJobRecords);
    }
    await seedGroup({ checkpoint, log }, machine, modules.clock.wallMs());
    modules.logger.info(
      { clusterId: header.clusterId, madeAtMs: header.madeAtMs, slot: header.slot },
      'the backup is restored: the cluster is held, and starts nothing before `synod cluster release`',
    );
    return machine;
  }
}

/** Turns a problem with the backup file into a UsageError for the operator. Other errors are returned unchanged. */
function asUsageError(path: string, error: unknown): unknown {
  if (!(error instanceof BackupError) && (error as NodeJS.ErrnoException).code === undefined) return error;
  return new UsageError({ code: 'invalidValue', option: 'restore' }, `--restore ${path}: ${(error as Error).message}`);
}

/**
 * Makes a newly created cluster start from the state in `machine` instead of an empty state. The state is saved as a
 * checkpoint at the cluster's first log slot. The log is then marked as deleted up to that slot. A member that joins
 * later therefore can't catch up from the log alone, and is sent a snapshot with this state. The caller must reopen the
 * data directory afterwards. `checkpoint` must be empty, or be the one that `machine` was just loaded from.
 */
export async function seedGroup(
  { log, checkpoint }: Pick<Durable, 'log' | 'checkpoint'>,
  machine: JobsStateMachine,
  restoredAtMs?: number,
  omission?: Omission,
): Promise<void> {
  const slot = (log.identity.base ?? 0) + 1;
  machine.beginNewGroup(slot, restoredAtMs, omission);
  if (checkpoint.state === undefined) {
    await replaceCheckpoint(checkpoint, machine);
  } else {
    const changes = machine.takeChanges().map(encodeStateChange);
    await checkpoint.write({ slot, stateHash: machine.stateHash(), changes });
  }
  log.recover(slot);
  await log.append([{ kind: 'trimmed', throughSlot: slot }]);
}
