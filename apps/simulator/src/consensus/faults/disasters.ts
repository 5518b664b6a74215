import type { SimulatedHost } from '../cluster/host.js';
import type { DISASTERS } from '../plan/fault-kinds.js';
import type { InjectFault } from './context.js';
import { lossyCrash } from './process-faults.js';

const WATCH_EVERY_MS = 1;

export const DISASTER_FAULTS: Readonly<Record<(typeof DISASTERS)[number], InjectFault>> = {
  /**
   * A leader whose messages get lost crashes, and the others go on without it. The group is lost when two of them are at odds about a slot, or
   * when the time is over. Mostly those two are left.
   */
  recover: (context) => {
    const { clock, lineage, random } = context;
    const mend = lossyCrash(context);
    if (mend === undefined) return undefined;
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
      mend();
    };
  },
  /** The backup is made now, and needed later. */
  restore: (context) => {
    const { lineage } = context;
    const backup = lineage.backUp();
    return backup === undefined ? undefined : () => lineage.restore(backup, context);
  },
};
