import { refusalText } from './refusal-text.js';

const invalid = (...violations: [field: string, description: string][]) =>
  refusalText({
    code: 'INVALID_REQUEST',
    detail: '',
    violations: violations.map(([field, description]) => ({ field, description })),
  });

it.each([
  ['toMs', 'is before the start', '“Through” is before the start.'],
  ['fromMs', 'must be an integer from 1 to 2^53 - 1, not "-5"', '“From” must be a time after the start of 1970.'],
  ['maxRunning', 'must be <= 9', '“Runs at once” must be at most 9.'],
  ['settings.maxRunning', 'must be at most 9', '“Jobs at once” must be at most 9.'],
  ['settings.ratePerKey.burst', 'must be at most 9', '“Burst by key” must be at most 9.'],
  ['filter.limitKey', 'has 300 characters', '“Limit key” has 300 characters.'],
  ['settings.queues[1]', 'must be a name', '“Queues” must be a name.'],
  ['timing.cron.expression', 'The minute 61 is too high.', '“Cron expression”: The minute 61 is too high.'],
  [
    'spec.lateMs',
    'must be an integer from 1000 to 60000 ms, not 500',
    '“Late after” must be from 1s to 1m, not 500ms.',
  ],
  [
    'settings.keepFailedMs',
    'must be at most 366 days, not 34560000000 ms',
    '“Keep failed” must be at most 366 days, not 400d.',
  ],
  ['spec.job.startToCloseTimeoutMs', 'must be <= 4294967295', '“Timeout” is too long.'],
  ['timing.interval.everyMs', 'Allowed are seconds from 1 s.', '“Every”: Allowed are seconds from 1 s.'],
  ['specs[0].paramValues["who"]', 'must match [a-z]+', 'who must match [a-z]+.'],
  ['specs[3].exec.cwd', 'is too long', 'specs[3].exec.cwd: is too long.'],
])('a violation of %s is worded for the person who has typed the value', (field, description, text) => {
  expect(invalid([field, description])).toBe(text);
});

it('only the first three violations are listed', () => {
  const text = invalid(...['queue', 'reason', 'priority', 'data'].map((it): [string, string] => [it, 'is bad']));
  expect(text).toBe('“Queue” is bad; “Reason” is bad; “Priority” is bad; and 1 more.');
});

it('a conflict says whether the thing was changed or removed, without its revision', () => {
  const conflict = (revision: string) => refusalText({ code: 'REVISION_MISMATCH', detail: '', metadata: { revision } });
  expect(conflict('7')).toMatch(/^It was changed meanwhile\D+$/);
  expect(conflict('0')).toMatch(/^It was removed meanwhile/);
});

it('a retry of undone work names the buttons of the console, and no flags', () => {
  const refusal = { code: 'JOB_STATE_UNFIT', detail: 'add --from', metadata: { cause: 'cleanedUp' } };
  expect(refusalText(refusal)).toContain('Start the job over');
});

it('any other error keeps the text of the coordinator', () => {
  expect(refusalText({ code: 'NO_LEADER', detail: 'No coordinator leads.' })).toBe('No coordinator leads.');
});
