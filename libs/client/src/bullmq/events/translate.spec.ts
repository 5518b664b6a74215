import type { Job, JobEvent } from '../../index.js';
import { decode } from '../jobs/envelope.js';
import { jobJson } from '../jobs/json.js';
import type { Scope } from '../scope.js';
import { translate } from './translate.js';

it.each([
  ['startUnknown', [], 0],
  ['', ['stalled', 'waiting'], 1],
])('an attempt that was lost with the error type %j causes the events %j', async (errorType, expected, count) => {
  const attempt = { attempt: 1, state: 'lost', errorType, workerId: 'w', assignedAtMs: 1, finishedAtMs: 2 };
  const job = { state: 'ready', spec: {}, attempts: [attempt], lostAttempts: count } as unknown as Job;
  const events = ['attemptFinished', 'jobRetried'].map((type) => ({ type, attempt: 1, timeMs: 2 }) as JobEvent);
  const translated = await Promise.all(events.map((event) => translate({} as Scope, event, job)));
  expect(translated.flat().map(({ event }) => event)).toEqual(expected);
  expect(jobJson(job, decode(undefined))).toMatchObject({ stalledCounter: count, attemptsStarted: count });
});
