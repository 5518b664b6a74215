import { systemTime } from '../../system-time.js';
import { ArchiveBacklog } from './archive-backlog.js';
import { ARCHIVE_WAIT_MS, AttemptLog } from './attempt-log.js';

let backlog: ArchiveBacklog;
let left: string[];

function add(key: string): void {
  const log = new AttemptLog();
  log.append('x'.repeat(250_000), 0);
  log.close();
  backlog.add(key, log, () => left.push(key));
}

beforeEach(() => {
  jest.useFakeTimers();
  backlog = new ArchiveBacklog(systemTime);
  left = [];
  for (let index = 0; backlog.hasRoom; index += 1) add(String(index));
});
afterEach(() => jest.useRealTimers());

it('a full backlog keeps every log, and has room again when the archive has read one', async () => {
  const room = backlog.untilRoom();
  expect(left).toEqual([]);
  backlog.find('3')?.readingFrom(0, 0, true).next(1);
  await room;
  expect(left).toEqual(['3']);
  expect(jest.getTimerCount()).toBe(0);
});

it('after writers have waited in vain, the backlog holds no logs and nobody waits', async () => {
  const room = backlog.untilRoom();
  jest.advanceTimersByTime(ARCHIVE_WAIT_MS);
  await room;
  add('later');
  expect([backlog.find('0'), backlog.find('later'), backlog.hasRoom]).toEqual([undefined, undefined, true]);
});

it('logs that the archive never reads leave when a much later one is added', () => {
  jest.advanceTimersByTime(ARCHIVE_WAIT_MS);
  add('later');
  expect(backlog.hasRoom).toBe(true);
  expect(left).not.toContain('later');
});
