import { LONGEST_TIMER_MS } from '@synod/base';
import type { ActiveAttempt } from '@synod/jobs';
import { aSpec } from '../../testing/basics.spec-support.js';
import { assignmentMessages } from './session-messages.js';

const task = { kind: 'exec', command: 'test', args: [], env: {}, cwd: '', stdin: '', user: '' } as const;

it.each([
  ['the timeout of its poll', 3_600_000, 0, 3_600_000],
  ['its own timeout if it has one', 3_600_000, 7_200_000, 7_200_000],
  ['enough time to start', 50, 0, 10_000],
  ['no timeout that an older agent refuses', 2 * LONGEST_TIMER_MS, 0, LONGEST_TIMER_MS],
])('the check of a command gets %s', (_, timeoutMs, startToCloseTimeoutMs, expectedMs) => {
  const attempt: ActiveAttempt = {
    jobId: 'j',
    attempt: 1,
    fencingToken: { generation: 0, counter: 1 },
    workerIncarnation: 1,
    started: false,
    cancelRequested: false,
    evicting: false,
    spec: aSpec({ task, startToCloseTimeoutMs, poll: { everyMs: 1, timeoutMs, notYet: [] } }),
  };
  const [message] = assignmentMessages(
    [attempt],
    { journalScope: jest.fn(), mayHaveUnrecordedStep: jest.fn(), partInput: jest.fn() },
    jest.fn(),
  );
  expect(message?.assignments?.assignments?.[0]?.spec?.startToCloseTimeoutMs).toBe(expectedMs);
});
