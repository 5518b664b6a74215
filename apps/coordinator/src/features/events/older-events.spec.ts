import { cursorFromWire } from '@synod/contracts';
import type { EventPosition, WatchEventsQuery } from '@synod/contracts';
import type { JobEvent } from '@synod/jobs';
import { EventLog } from './event-log.js';
import { EventWatch } from './event-watch.js';

const KEPT_EVENTS = 500;
const START: EventPosition = { slot: 0, index: 0 };

let log: EventLog;

beforeEach(() => {
  log = new EventLog(KEPT_EVENTS);
});

/** Appends an entry with one event for each job. A job's id starts with its queue, as in `web 3`. */
function append(...jobIds: string[]): void {
  const slot = log.now().slot + 1;
  const events = jobIds.map((jobId): JobEvent => ({ type: 'jobReady', jobId }));
  const eventQueues = jobIds.map((jobId) => jobId.split(' ')[0]);
  log.append({ slot, timeMs: slot, replies: [], events, eventQueues, retired: [] });
}

function flood(queueOf: (index: number) => string = () => 'web'): void {
  for (let index = 0; index < 4 * KEPT_EVENTS; index += 1) append(`${queueOf(index)} ${index}`);
}

/** Watches from `after` until the job `lastId` has been sent, and returns the jobs with their cursors. */
async function watch(after: EventPosition, lastId: string, filter: { queue?: string }, visibleQueues?: string[]) {
  const query: WatchEventsQuery = { after, jobIds: new Set(), types: new Set(), ...filter };
  const eventWatch = new EventWatch(log, () => Promise.resolve(undefined));
  const sent: { jobId: string; cursor: string }[] = [];
  for await (const { events = [] } of eventWatch.watch(query, new AbortController().signal, visibleQueues)) {
    sent.push(...events.map(({ jobId = '', cursor = '' }) => ({ jobId, cursor })));
    if (sent.at(-1)?.jobId === lastId) break;
  }
  return sent;
}

describe('beside a busy queue', () => {
  it("a quiet queue's reader gets each event once, from any of its cursors", async () => {
    append('web a', 'nightly 1', 'web b', 'nightly 2');
    flood();
    append('nightly 3');
    flood();
    append('nightly 4');
    const all = await watch(START, 'nightly 4', { queue: 'nightly' });
    expect(all.map(({ jobId }) => jobId)).toEqual(['nightly 1', 'nightly 2', 'nightly 3', 'nightly 4']);
    for (const [index, { cursor }] of all.slice(0, -1).entries()) {
      expect(await watch(cursorFromWire(cursor), 'nightly 4', { queue: 'nightly' })).toEqual(all.slice(index + 1));
    }
  });

  it('a reader of a queue that had no events keeps its place', async () => {
    flood();
    append('nightly 1');
    expect(await watch(START, 'nightly 1', { queue: 'nightly' })).toHaveLength(1);
  });

  it('a caller who may see only quiet queues keeps its place, and gets their events in order', async () => {
    append('mail 1', 'nightly 1');
    append('mail 2');
    flood();
    append('nightly 2');
    const sent = await watch(START, 'nightly 2', {}, ['nightly', 'mail']);
    const visible = sent.map(({ jobId }) => jobId).filter((jobId) => !jobId.startsWith('web'));
    expect(visible).toEqual(['mail 1', 'nightly 1', 'mail 2', 'nightly 2']);
  });

  it.each([{ queue: 'web' }, {}])('a reader with the filter %j is told of its gap', async (filter) => {
    flood();
    await expect(watch(START, '', filter)).rejects.toMatchObject({ facts: { code: 'cursorOutdated' } });
  });

  it("the busy queue's reader misses nothing after the cursor that its error names", async () => {
    flood();
    const error = (await watch(START, '', { queue: 'web' }).catch((it: unknown) => it)) as {
      facts: { oldestCursor: string };
    };
    const oldest = cursorFromWire(error.facts.oldestCursor);
    const sent = await watch(oldest, `web ${4 * KEPT_EVENTS - 1}`, { queue: 'web' });
    expect(sent).toHaveLength(log.now().slot - oldest.slot);
    expect(sent.length).toBeGreaterThan(KEPT_EVENTS);
  });
});

it('many quiet queues take nothing from a reader of all events', () => {
  flood((index) => `customer-${index}`);
  const after = log.now();
  append(...Array.from({ length: KEPT_EVENTS - 1 }, (_, index) => `web ${index}`));
  append('web last');
  expect(log.read(after, Infinity)).toHaveLength(KEPT_EVENTS);
});

it("a snapshot outdates a quiet queue's cursor too, because events were skipped", async () => {
  append('nightly 1');
  flood();
  log.skipTo(log.now().slot + 10);
  await expect(watch(START, '', { queue: 'nightly' })).rejects.toMatchObject({ facts: { code: 'cursorOutdated' } });
});
