import type { StoreTraces } from '@synod/jobs';
import type { StoredObject, ValueStore } from '@synod/value-store';
import type { Kernel } from '../../kernel/kernel.js';
import type { SignsOfLife } from './signs-of-life.js';
import { grownFolders, takeInventory } from './store-inventory.js';

export interface AdoptedModules extends Pick<Kernel, 'view' | 'proposeAsLeader' | 'logger'> {
  readonly signs: Pick<SignsOfLife, 'look' | 'areOthersSilent'>;
}

/** Lets the leader sweep the adopted folders only if no other cluster has used the store during their retention. */
export class AdoptedFolders {
  constructor(private readonly modules: AdoptedModules) {}

  /** A text that changes whenever the folders need another sweep. It is empty if there are none. */
  get sweepKey(): string {
    const { view, signs } = this.modules;
    if (this.folders.length === 0) return '';
    const retention = view.values.adoptedRetention();
    return [signs.areOthersSilent, retention?.sinceMs, retention?.isOver, ...this.folders].join();
  }

  /** Yields the folders' objects and unfinished uploads, for as long as the garbage among them may be deleted. */
  async *list(store: ValueStore): AsyncGenerator<StoredObject> {
    const { view, signs } = this.modules;
    const { folders } = this;
    if (folders.length === 0 || !signs.areOthersSilent) return;
    const isOver = view.values.adoptedRetention()?.isOver === true;
    if ((await this.review(store, folders)) === 'changed' || !isOver) return;
    for (const listing of folders.flatMap((folder) => [store.list(folder), store.listUploads(folder)])) {
      for await (const object of listing) {
        if (!this.modules.signs.areOthersSilent) return;
        yield object;
      }
    }
  }

  private get folders(): readonly string[] {
    return this.modules.view.values.store()?.adoptedFolders ?? [];
  }

  /** Compares the store with the traces in the state, and revises the adoption if another cluster has run since. */
  private async review(store: ValueStore, folders: readonly string[]): Promise<'unchanged' | 'changed'> {
    const { view, signs, logger } = this.modules;
    const recorded = view.values.adoptedRetention()?.traces;
    const inventory = await takeInventory(store, folders);
    const { signsHash, others } = await signs.look(store);
    // An operator has adopted the store again meanwhile.
    if (view.values.adoptedRetention()?.traces !== recorded) return 'changed';
    const grown = recorded === undefined ? [] : grownFolders(recorded, inventory);
    if (grown.length === 0 && signsHash === recorded?.signsHash) return 'unchanged';
    if (grown.every((folder) => others.some((sign) => sign.folder === folder))) {
      logger.info({}, 'another cluster has used the value store: the retention of the adopted values starts again');
      await this.revise({ signsHash, lastObjects: inventory.lastObjects });
    } else {
      // Nothing would show when that cluster stops.
      logger.warn(
        { folders: grown },
        'a cluster without a sign of life writes to the value store, so the adoption is cancelled: repeat it once that cluster is gone',
      );
      await this.revise(undefined);
    }
    return 'changed';
  }

  private async revise(traces: StoreTraces | undefined): Promise<void> {
    const { proposeAsLeader, logger } = this.modules;
    try {
      await proposeAsLeader({ type: 'reviseAdoption', ...(traces && { traces }) });
    } catch (error) {
      logger.info({ error }, 'could not revise the adoption of the value store; the next sweep will retry');
    }
  }
}
