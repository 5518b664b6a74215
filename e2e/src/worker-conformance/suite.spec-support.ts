import { BLOCKING_CASES } from './cases/blocking.spec-support.js';
import { ISOLATION_CASES } from './cases/isolation.spec-support.js';
import { JOURNAL_V2_CASES } from './cases/journals-v2.spec-support.js';
import { JOURNAL_CASES } from './cases/journals.spec-support.js';
import { LEASE_CASES } from './cases/leases.spec-support.js';
import { RESULT_CASES } from './cases/results.spec-support.js';
import { SESSION_CASES } from './cases/sessions.spec-support.js';
import { STOPPING_CASES } from './cases/stopping.spec-support.js';
import { VALUE_CASES } from './cases/values.spec-support.js';
import { runCase, startTestbed } from './fixture.js';
import type { ConformanceCase, Testbed } from './fixture.js';

const GROUPS: Record<string, Record<string, ConformanceCase>> = {
  results: RESULT_CASES,
  stopping: STOPPING_CASES,
  isolation: ISOLATION_CASES,
  blocking: BLOCKING_CASES,
  sessions: SESSION_CASES,
  leases: LEASE_CASES,
  journals: JOURNAL_CASES,
  journalsV2: JOURNAL_V2_CASES,
};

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

  describe.each([
    { title: 'without a value store', hasValueStore: false, groups: GROUPS },
    { title: 'with a value store', hasValueStore: true, groups: { values: VALUE_CASES } },
  ])('$title', ({ hasValueStore, groups }) => {
    let testbed: Testbed;

    beforeAll(async () => {
      testbed = await startTestbed({ hasValueStore });
    });

    afterAll(() => testbed.cluster.stop());

    describe.each(Object.entries<Record<string, ConformanceCase>>(groups))('%s:', (_group, cases) => {
      for (const testCase of Object.values(cases)) {
        if (testCase.safeguard !== undefined && disabledSafeguards.includes(testCase.safeguard)) continue;
        it(testCase.claim, () => runCase(testbed, command, testCase));
      }
    });
  });
}
