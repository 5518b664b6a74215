import { read } from '../api/requests.js';
import { readDays } from '../calendar/use-days.js';
import { newestFailure } from './newest-failure.js';

jest.mock('../api/requests.js', () => ({ read: jest.fn() }));
jest.mock('../calendar/use-days.js', () => ({ readDays: jest.fn() }));

it('a repaired day of an hourly schedule is read once, and does not hide an older failure', async () => {
  const date = '2025-03-03';
  const hours = Array.from({ length: 24 }, (_, hour) => String(hour));
  const repaired = hours.map((nominalMs) => ({
    jobId: nominalMs,
    state: 'failed',
    scheduleId: 'hours',
    date,
    nominalMs,
    finishedAtMs: '200',
  }));
  const older = { jobId: 'older', state: 'failed', scheduleId: '', finishedAtMs: '100' };
  const times = hours.map((nominalMs) => ({ nominalMs, state: 's', jobId: 'success' }));
  jest.mocked(readDays).mockResolvedValue({ days: [{ date, states: 's'.repeat(24), times }] } as never);
  jest.mocked(read).mockImplementation((path) => {
    if (path === '/v1/jobs/success') return Promise.resolve({ finishedAtMs: '300' });
    const pageSize = Number(new URLSearchParams(path).get('pageSize'));
    return Promise.resolve({ jobs: [...repaired, older].slice(0, pageSize) });
  });

  expect(await newestFailure(undefined, new AbortController().signal)).toBe(older);
  expect(readDays).toHaveBeenCalledTimes(1);
});
