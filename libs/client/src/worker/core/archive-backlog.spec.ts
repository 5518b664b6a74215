import { systemTime } from '../../system-time.js';
import { ArchiveBacklog } from './archive-backlog.js';
import { ARCHIVE_WAIT_MS, AttemptLog } from './attempt-log.js';

let backlog: ArchiveBacklog;
let left: string[];

function add(key: string): void {
  const log = new AttemptLog();
  log.append('x'.repeat(250_000), 0);
  log.close();
  backlog.add({ jobId: key, attempt: 1, fencingToken: key }, log, () => left.push(key));
}

/** Sends a log to the archive, and returns the function with which the archive confirms it. */
function send(key: string): () => void {
  const reading = backlog.find(key, 1)?.readingFrom(0, 0, true);
  reading?.next(1);
  return () => reading?.confirm?.();
}

beforeEach(() => {
  jest.useFakeTimers();
  backlog = new ArchiveBacklog(systemTime);
  left = [];
  for (let index = 0; backlog.hasRoom; index += 1) add(String(index));
});
afterEach(() => jest.useRealTimers());

it('a full backlog keeps every log, and has room again when the archive has confirmed one', async () => {
  const room = backlog.untilRoom();
  const confirm = send('3');
  expect(left).toEqual([]);
  confirm();
  await room;
  expect(left).toEqual(['3']);
  expect(jest.getTimerCount()).toBe(0);
});

it('after writers have waited in vain, the backlog holds no logs and nobody waits', async () => {
  const room = backlog.untilRoom();
  jest.advanceTimersByTime(ARCHIVE_WAIT_MS);
  await room;
  add('later');
  expect([backlog.find('0', 1), backlog.find('later', 1), backlog.hasRoom]).toEqual([undefined, undefined, true]);
});

it('old logs are overdue, and leave only when the archive has passed them over for a much later one', () => {
  expect(backlog.overdue()).toEqual([]);
  jest.advanceTimersByTime(ARCHIVE_WAIT_MS);
  add('later');
  expect(left).toEqual([]);
  expect(backlog.overdue()[0]).toEqual({ jobId: '0', attempt: 1, fencingToken: '0' });
  send('later')();
  expect([backlog.overdue(), backlog.hasRoom]).toEqual([[], true]);
});
