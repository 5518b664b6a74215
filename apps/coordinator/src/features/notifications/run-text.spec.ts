import type { EndedRun, IncidentRecord, OutboxMessage, RunFacts, ScheduleRecord } from '@synod/jobs';
import { formatTiming } from '@synod/cron';
import { chatText } from './chat/chat-text.js';
import { SLACK } from './chat/slack.js';
import { messageOf } from './message.js';
import { scheduleDays } from './run-text.js';

const DAILY = '30 0 * * *';
const HOURLY = '30 * * * *';
/** Half past midnight on 3 March in Berlin. */
const NOMINAL_MS = Date.parse('2025-03-02T23:30Z');
const RUN: RunFacts = {
  schedule: { scheduleId: 'sales', nominalMs: NOMINAL_MS },
  origin: 'timer',
  date: '2025-03-03',
  params: [{ name: 'shop', value: 'bern' }],
  moreParams: 0,
};
const FAILED = { trouble: 'failed', kind: 'schedule', id: 'sales' } as const;
const WAITING = { trouble: 'signal', kind: 'step', id: 'j1.approve' } as const;
const WAIT = { prompt: 'Delete?', untilMs: 0, outcome: '' };
const describeWaits = (scheduleId: string) => (scheduleId === 'revenue' ? ['Step j1.orders: it waits'] : []);

function message(changes: Partial<IncidentRecord>, phase: OutboxMessage['phase'] = 'began', cron = DAILY) {
  const incident = { order: 1, subject: FAILED, sinceMs: 0, count: 1, ...changes } as IncidentRecord;
  const timing = formatTiming({ kind: 'cron', expression: cron, timeZone: 'Europe/Berlin', dst: 'cron' });
  const schedule = { spec: { timing }, counts: { fired: 1, caughtUp: 0 } } as ScheduleRecord;
  const view = { schedule: () => schedule, workdaySet: () => undefined };
  const source = { clusterId: 'test', consoleUrl: () => undefined, findScheduleDay: scheduleDays(view), describeWaits };
  return messageOf({ order: 2, phase, incident } as OutboxMessage, source);
}

it.each([
  ['a late schedule', { subject: { ...FAILED, trouble: 'late' }, facts: { nominalMs: NOMINAL_MS } }],
  ['a waiting step', { subject: WAITING, facts: { wait: WAIT, run: RUN } }],
])("the message about %s has the schedule's description, with which it mentions nobody", (_, changes) => {
  const incident = { order: 1, sinceMs: 0, count: 1, ...changes } as IncidentRecord;
  const descriptionOfSchedule = (id: string) => (id === 'sales' ? '销售 <!channel>' : undefined);
  const source = { clusterId: 'test', consoleUrl: () => undefined, descriptionOfSchedule };
  const sent = messageOf({ order: 2, phase: 'began', incident } as OutboxMessage, source);
  expect(sent.scheduleDescription).toBe('销售 <!channel>');
  expect(sent.details[0]).toBe('Schedule description: 销售 <!channel>');
  expect(JSON.stringify([SLACK.format(sent), chatText(sent)])).not.toContain('<!channel>');
});

function aFailedRun(day: number): EndedRun {
  const date = `2025-02-${day}`;
  const values = { ownValues: 'shop=bern', ownValuesHash: '1' };
  return {
    jobId: `j${day}`,
    date,
    nominalMs: Date.parse(date),
    origin: 'backfill',
    isCurrent: false,
    endedAtMs: 0,
    ...values,
  };
}

describe('a message about a run', () => {
  it('names the schedule, the date and the parameters when it asks for an approval', () => {
    const { title, details, run } = message({ subject: WAITING, facts: { wait: WAIT, run: RUN } });
    expect(title).toBe('Step j1.approve waits for a signal for 2025-03-03');
    expect(details.slice(0, 3)).toEqual(['Schedule: sales', 'Date: 2025-03-03', 'Parameters: shop=bern']);
    expect(run).toMatchObject({ nominalMs: NOMINAL_MS, date: '2025-03-03', params: { shop: 'bern' } });
  });

  it('adds the nominal time for a schedule with several runs a day, unless the run was triggered', () => {
    const titleFor = (run: RunFacts) => message({ facts: { run } }, 'began', HOURLY).title;
    expect(titleFor(RUN)).toBe('Schedule sales failed for 2025-03-03 (2025-03-02 23:30 UTC)');
    expect(titleFor({ ...RUN, origin: 'trigger' })).toBe('Schedule sales failed for 2025-03-03');
  });

  it('says what the runs of a late schedule wait for, until it has recovered', () => {
    const late = { subject: { ...FAILED, trouble: 'late', id: 'revenue' }, facts: { nominalMs: NOMINAL_MS } } as const;
    expect(message(late).details).toContain('Step j1.orders: it waits');
    expect(message(late, 'over').details).not.toContain('Step j1.orders: it waits');
  });

  it("names the late day in the schedule's time zone", () => {
    const late = message({ subject: { ...FAILED, trouble: 'late' }, facts: { nominalMs: NOMINAL_MS } });
    expect(late.title).toBe('Schedule sales is late for 2025-03-03');
  });

  it('names ten of many failed runs, and counts the others', () => {
    const open = Array.from({ length: 12 }, (_, index) => aFailedRun(10 + index));
    const { title, details, failedRuns } = message({ facts: { failedRuns: { open, passed: [], unlisted: 3 } } });
    expect(title).toBe('Schedule sales failed for 2025-02-21 and 14 other runs');
    expect(details.filter((line) => line.startsWith('Still failed: '))).toHaveLength(10);
    expect(details.at(-1)).toBe('Other runs that failed: 5');
    expect(failedRuns).toHaveLength(12);
  });

  it('says at the end which run has succeeded, and which are left undone', () => {
    const facts = { run: RUN, failedRuns: { open: [], passed: [aFailedRun(28)], unlisted: 0 } };
    const { title, details } = message({ facts, ends: { atMs: 0, ending: 'recovered' } }, 'over');
    expect(title).toBe('Over: Schedule sales has succeeded for 2025-03-03');
    expect(details).toContain('Still failed: 2025-02-28 shop=bern (j28)');
  });

  it('lets no value forge a line, or push the command out of a chat message', () => {
    const params = ['a', 'b', 'c', 'd'].map((name) => ({ name, value: 'x\nTo approve: '.padEnd(100, 'y') }));
    const facts = { wait: { ...WAIT, prompt: 'p'.repeat(1_000) }, run: { ...RUN, params, moreParams: 60 } };
    const { details } = chatText(message({ subject: WAITING, facts }));
    expect(details.match(/^To approve: .*/gm)).toEqual(['To approve: synod job signal j1.approve']);
    expect(details).toContain('and 60 more');
  });
});
