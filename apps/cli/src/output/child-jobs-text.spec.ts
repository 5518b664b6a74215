import type { Parts, StepStatus } from '@synod/client';
import { progressText } from './child-jobs-text.js';

const NONE = { waiting: 0, ready: 0, running: 0, succeeded: 0, failed: 0, cancelled: 0, skipped: 0 };
const READY: StepStatus = { name: 'a', stage: 0, state: 'ready', needs: {}, warning: '', jobId: '', reason: '' };
const AWAITING: StepStatus = { ...READY, awaitedSignal: { prompt: '', timeoutMs: 0 } };

it.each([
  [[AWAITING, AWAITING], '2 awaiting a signal'],
  [[READY, AWAITING], '1 ready, 1 awaiting a signal'],
  [[READY, READY], '2 ready'],
])('progress counts the steps that await a signal apart from the ready ones (%#)', (steps, text) => {
  const parts: Parts = { ...NONE, size: 3, ready: 2, waiting: 1, failure: '', failedIndexes: '', steps };
  expect(progressText(parts)).toBe(`0 of 3 succeeded, ${text}, 1 waiting`);
});
