import { BLOCKING_CASES } from './cases/blocking.spec-support.js';
import { ISOLATION_CASES } from './cases/isolation.spec-support.js';
import { JOURNAL_V2_CASES } from './cases/journals-v2.spec-support.js';
import { JOURNAL_CASES } from './cases/journals.spec-support.js';
import { LEASE_CASES } from './cases/leases.spec-support.js';
import { RACE_CASES } from './cases/races.spec-support.js';
import { RECALL_CASES } from './cases/recalls.spec-support.js';
import { RESULT_CASES } from './cases/results.spec-support.js';
import { SECRET_CASES } from './cases/secrets.spec-support.js';
import { SESSION_CASES } from './cases/sessions.spec-support.js';
import { STOPPING_CASES } from './cases/stopping.spec-support.js';
import { VALUE_CASES } from './cases/values.spec-support.js';
import { runCase, startTestbed } from './fixture.js';
import type { ConformanceCase, Testbed } from './fixture.js';

interface Setup {
  readonly title: string;
  readonly coordinators: number;
  readonly hasValueStore?: boolean;
  readonly groups: Record<string, Record<string, ConformanceCase>>;
}

/** The groups of cases, by the cluster that they share. */
const SETUPS: readonly Setup[] = [
  {
    title: 'with one coordinator',
    coordinators: 1,
    groups: {
      results: RESULT_CASES,
      secrets: SECRET_CASES,
      stopping: STOPPING_CASES,
      isolation: ISOLATION_CASES,
      blocking: BLOCKING_CASES,
      recalls: RECALL_CASES,
      journals: JOURNAL_CASES,
      journalsV2: JOURNAL_V2_CASES,
      races: RACE_CASES,
    },
  },
  { title: 'with three coordinators', coordinators: 3, groups: { sessions: SESSION_CASES, leases: LEASE_CASES } },
  { title: 'with a value store', coordinators: 1, hasValueStore: true, groups: { values: VALUE_CASES } },
];

/**
 * Declares the tests of the conformance suite for one worker. `prepare` runs once, and returns the shell command that
 * starts the worker. docs/internals/worker-conformance.md describes what that program has to do. Cases that need
 * one of the `disabledSafeguards` are left out.
 */
export function workerConformance(prepare: () => string, disabledSafeguards: readonly string[] = []): void {
  let command: string;

  beforeAll(() => {
    command = prepare();
  });

  describe.each(SETUPS)('$title', (setup) => {
    let testbed: Testbed;

    beforeAll(async () => {
      testbed = await startTestbed(setup);
    });

    afterAll(() => testbed.cluster.stop());

    describe.each(Object.entries(setup.groups))('%s:', (_group, cases) => {
      for (const testCase of Object.values(cases)) {
        if (testCase.safeguard !== undefined && disabledSafeguards.includes(testCase.safeguard)) continue;
        it(testCase.claim, () => runCase(testbed, command, testCase));
      }
    });
  });
}
