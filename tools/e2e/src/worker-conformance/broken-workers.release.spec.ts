import { JOURNAL_CASES } from './cases/journals.spec-support.js';
import { LEASE_CASES } from './cases/leases.spec-support.js';
import { RESULT_CASES } from './cases/results.spec-support.js';
import { SESSION_CASES } from './cases/sessions.spec-support.js';
import { typeScriptCommand } from './commands.js';
import { runCase, startTestbed } from './fixture.js';
import type { ConformanceCase, Testbed } from './fixture.js';
import type { Defect } from './programs/broken-worker.js';

let testbed: Testbed;
let command: string;

beforeAll(async () => {
  testbed = await startTestbed();
  command = typeScriptCommand('broken-worker.ts');
});

afterAll(() => testbed.cluster.stop());

it.each<[defect: Defect, failedAssertion: string, testCase: ConformanceCase]>([
  ['ignoresLease', 'runningAfterLease', LEASE_CASES.lapsedLease],
  ['trustsAnyLeader', 'runningAfterLease', LEASE_CASES.deposedLeader],
  ['startsLateAssignments', 'lostAttemptStarted', LEASE_CASES.delayedAssignment],
  ['sendsReportsOnce', 'stateAfterReconnecting', SESSION_CASES.lostReport],
  ['forgetsTokens', 'handlerCalls', SESSION_CASES.repeatedAssignment],
  ['ignoresStaleAnswers', 'stepsAfterStale', JOURNAL_CASES.staleAnswer],
])('the suite catches a worker with the defect %s', async (defect, failedAssertion, testCase) => {
  await expect(runCase(testbed, `${command} ${defect}`, testCase)).rejects.toThrow(failedAssertion);
});

it('the suite shows the output of a command that does not start a worker', async () => {
  await expect(runCase(testbed, './no-such-worker', RESULT_CASES.payload)).rejects.toThrow(
    /exited with 127 before it registered:\n.*no-such-worker/,
  );
});
