import type { CliSession } from '../session/session.js';
import { carryOut } from './carry-out.js';
import type { PlannedChange } from './plan.js';

it.each([
  ['create', true, 'schedule s is created, and is paused: synod schedule resume s'],
  ['create', false, 'schedule s is created'],
  ['update', true, 'schedule s is updated'],
])(
  'apply says whether a schedule starts paused, and when it is due (%s, paused: %s)',
  async (action, paused, expected) => {
    const notes: string[] = [];
    const nextTimes = { nominalMs: [0], timeZone: 'UTC', paused: false };
    // The client has no other method, so any further request would fail the test.
    const client = { definitions: { apply: () => Promise.resolve({ nextTimes }) } };
    const session = { client, note: (text: string) => notes.push(text) } as unknown as CliSession;
    const change = { kind: 'schedule', name: 's', action, source: { definition: { name: 's', paused } } };
    await carryOut(session, { changes: [change as unknown as PlannedChange], leftOutJobs: 0 });
    expect(notes).toEqual([expected, 'next times of s (UTC): 1970-01-01 00:00:00 GMT+00:00']);
  },
);
