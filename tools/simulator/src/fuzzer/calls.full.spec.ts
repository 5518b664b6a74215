import type { JobRecord } from '@synod/jobs';
import { runRandomLog } from './random-log.js';

/** Any change to the actions gives a seed another log, so the test tries seeds until it has seen everything. */
const FIRST_SEED = 3;
const LAST_SEED = 30;

/** What must have happened to some finished job. */
const SITUATIONS: Readonly<Record<string, (job: JobRecord) => boolean>> = {
  'a call finished': (job) => callsOf(job).some(({ state }) => state !== 'waiting'),
  'a caller cancelled its called job': ({ cancelReason }) => cancelReason.startsWith('its caller'),
  'a clean-up saw the end of a cancelled call': (job) =>
    callsOf(job).some(({ cancelled, children }) => cancelled && children?.[0]?.state !== undefined),
  'a clean-up followed a failure': ({ journal }) => journal?.cleanUp?.failure !== undefined,
};

function callsOf({ journal }: JobRecord) {
  return journal?.entries.filter(({ children }) => children !== undefined) ?? [];
}

it('random logs finish calls, cancel them and clean up, without a fault', async () => {
  let missing = Object.entries(SITUATIONS);
  for (let seed = FIRST_SEED; seed <= LAST_SEED && missing.length > 0; seed += 1) {
    const finished: JobRecord[] = [];
    const { fault } = await runRandomLog(seed, {
      hasPipelines: false,
      isCrowded: false,
      onApplied: (_commands, { retired }) => finished.push(...retired),
    });
    expect(fault).toBeUndefined();
    missing = missing.filter(([, isReachedBy]) => !finished.some(isReachedBy));
  }
  expect(missing.map(([name]) => name)).toEqual([]);
});
