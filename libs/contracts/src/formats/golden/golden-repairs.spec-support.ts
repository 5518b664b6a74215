import type { BackfillSchedule } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const REPAIR: BackfillSchedule = {
  type: 'backfillSchedule',
  scheduleId: 's',
  revision: 7,
  nominalMs: [1000, 2000],
  overlap: 'bufferAll',
  isRepair: true,
  repairSlot: 9,
};

// A sample command for repairs. Tests compare its encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_REPAIR_COMMANDS: readonly GoldenCommand[] = [golden(REPAIR, JSON.stringify(REPAIR))];
