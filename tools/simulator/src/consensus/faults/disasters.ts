import type { SimulatedHost } from '../cluster/host.js';
import type { DISASTERS } from '../plan/fault-kinds.js';
import type { InjectFault } from './context.js';
import { lossyCrash } from './process-faults.js';

const WATCH_EVERY_MS = 1;

export const DISASTER_FAULTS: Readonly<Record<(typeof DISASTERS)[number], InjectFault>> = {
  /**
   * Simulates a disaster that destroys the consensus group, which is then recovered from a few surviving members.
   *
   * The aim is to test survivors whose logs disagree. So the leader first loses messages and crashes, which can make
   * members accept different values for one slot. The disaster strikes as soon as two members disagree, and usually
   * those two survive. If no disagreement arises, it strikes at the end of the fault's duration.
   */
  recover: (context) => {
    const { clock, lineage, random } = context;
    const heal = lossyCrash(context);
    if (heal === undefined) return undefined;
    let isOver = false;
    const strike = (survivors: readonly SimulatedHost[]): void => {
      isOver = true;
      lineage.recover(survivors, context);
    };
    const watch = (): void => {
      if (isOver) return;
      const { disagreeingPair } = lineage;
      if (disagreeingPair === undefined) clock.after(WATCH_EVERY_MS, watch);
      else strike(random.chance(0.25) ? lineage.survivors(random) : disagreeingPair);
    };
    watch();
    return () => {
      if (!isOver) strike(lineage.survivors(random));
      heal();
    };
  },
  /** Takes a backup when the fault starts, and restores the group from it when the fault ends. */
  restore: (context) => {
    const { lineage } = context;
    const backup = lineage.backUp();
    return backup === undefined ? undefined : () => lineage.restore(backup, context);
  },
};
