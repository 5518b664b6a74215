import type { SetValueStore, ValueStoreSettings } from '@synod/jobs';
import type { Kernel } from '../../kernel/kernel.js';
import { LeaderLoop } from '../../kernel/leadership/leader-loop.js';
import type { LeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { newFolderName } from './store-layout.js';
import type { Survey } from './store-survey.js';
import type { OwnStore } from './value-options.js';

export interface PublisherModules extends Pick<Kernel, 'view' | 'proposeAsLeader' | 'clock' | 'timers' | 'logger'> {
  readonly own: Pick<OwnStore, 'budgetBytes' | 'keepForMs'> | undefined;
  readonly survey: () => Promise<Survey>;
}

type Settings = Omit<SetValueStore, 'type' | 'folder' | 'adopt'>;

const CHECK_INTERVAL_MS = 1_000;
/** A new leader checks more often for a while, so that a new cluster gets its store quickly. */
const EAGER_INTERVAL_MS = 100;
const EAGER_FOR_MS = 10_000;
/** The store stays available for this long without a majority, because coordinators that restart don't answer. */
const TOLERANCE_MS = 2_000;

/** The leader task that puts the store's marker, availability and settings into the log. */
export class StorePublisher implements LeaderTask {
  readonly runsWhileHeld = true;
  readonly loops: readonly LeaderLoop[];
  private leadsSinceMs = 0;
  private lastMajorityAtMs = 0;

  constructor(private readonly modules: PublisherModules) {
    this.loops = [new LeaderLoop(() => this.check(), modules)];
  }

  onLeadershipGained(): void {
    this.leadsSinceMs = this.modules.clock.monotonicMs();
    this.lastMajorityAtMs = this.leadsSinceMs;
  }

  private check(): number | Promise<number> {
    const { view, own } = this.modules;
    if (own === undefined && view.values.store() === undefined) return CHECK_INTERVAL_MS;
    return this.publishChanges().then(() => this.pauseMs());
  }

  private pauseMs(): number {
    const { view, clock } = this.modules;
    const isEager = view.values.store()?.available !== true && clock.monotonicMs() - this.leadsSinceMs < EAGER_FOR_MS;
    return isEager ? EAGER_INTERVAL_MS : CHECK_INTERVAL_MS;
  }

  private async publishChanges(): Promise<void> {
    const { view, survey, proposeAsLeader, logger } = this.modules;
    const found = await survey();
    const current = view.values.store();
    const settings = this.settingsFor(found, current);
    if (settings === undefined || isInForce(settings, current)) return;
    try {
      await proposeAsLeader({ type: 'setValueStore', ...settings, folder: newFolderName() });
      logger.info({ ...settings }, 'the settings of the value store are now in force');
    } catch (error) {
      logger.info({ error }, 'could not propose the settings of the value store; the leader will retry');
    }
  }

  private settingsFor({ markers, isUnwanted }: Survey, current: ValueStoreSettings | undefined): Settings | undefined {
    const { view, own, clock } = this.modules;
    const limits = own ?? current;
    if (limits === undefined) return undefined;
    const { budgetBytes, keepForMs } = limits;
    const isEmpty = view.values.usage().count === 0;
    const marker = markers.find((it) => it === current?.marker) ?? (isEmpty ? markers[0] : undefined);
    if (marker !== undefined) {
      this.lastMajorityAtMs = clock.monotonicMs();
      return { marker, available: true, budgetBytes, keepForMs };
    }
    if (current === undefined) return undefined;
    if (isUnwanted && isEmpty) return { marker: undefined, available: false, budgetBytes, keepForMs };
    const available = current.available && clock.monotonicMs() - this.lastMajorityAtMs < TOLERANCE_MS;
    return { marker: current.marker, available, budgetBytes, keepForMs };
  }
}

function isInForce(settings: Settings, current: ValueStoreSettings | undefined): boolean {
  return (
    current?.folder !== undefined &&
    settings.marker === current.marker &&
    settings.available === current.available &&
    settings.budgetBytes === current.budgetBytes &&
    settings.keepForMs === current.keepForMs
  );
}
