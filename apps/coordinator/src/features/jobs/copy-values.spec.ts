import type { JobRecord, ScheduleRecord } from '@synod/jobs';
import { aSpec } from '../../testing/basics.spec-support.js';
import { withOtherValues } from './copy-values.js';
import { copyOf } from './ended-jobs.js';

const REGION = { name: 'region', type: 'string', value: 'eu' } as const;
const ROWS = { name: 'rows', type: 'integer', value: '10' } as const;
const DECLARED = [
  { name: 'region', type: 'string', enum: ['eu', 'us'] },
  { name: 'rows', type: 'string' },
  { name: 'added', type: 'string' },
];
const schedule = { spec: { params: DECLARED } } as unknown as ScheduleRecord;
const view = { schedule: () => schedule };
const run = {
  jobId: 'j',
  spec: aSpec({ inputs: { params: [REGION, ROWS] } }),
  firing: { scheduleId: 'hourly', nominalMs: 3_600_000, origin: 'backfill', date: '1970-01-01' },
} as JobRecord;

it('the copy of a run with another value keeps its time, its date and its other values', () => {
  expect(copyOf(withOtherValues(view, run, { region: 'us' }), 13).specs[0]?.inputs).toEqual({
    schedule: { scheduleId: 'hourly', nominalMs: 3_600_000 },
    date: '1970-01-01',
    params: [{ ...REGION, value: 'us' }, ROWS],
  });
});

it.each([
  [{ region: 'mars' }, 'must be one of'],
  [{ rows: 'many' }, 'must be a whole number'],
  [{ added: 'x' }, 'is not a parameter of both'],
])('the copy of a run is refused with the values %j', (given, problem) => {
  expect(() => withOtherValues(view, run, given)).toThrow(problem);
});

it('the copy of a run whose schedule is deleted gets no other values', () => {
  expect(() => withOtherValues({ schedule: () => undefined }, run, { region: 'us' })).toThrow('existing schedule');
});
