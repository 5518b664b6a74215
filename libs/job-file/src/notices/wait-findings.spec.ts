import { parseJobFile } from '../read/job-file.js';
import { Notices } from '../read/notices.js';
import { noticeFiles } from './notice-files.js';

const FRIDAY_MS = Date.UTC(2027, 0, 1);
const DAILY = 'cron: 0 6 * * *';

function noticesOf(orders: string, report: string, wait = 'schedule: orders'): string[] {
  const text = `
workdays:
  office: {}
  shop: { weekdays: [mon, tue, wed, thu, fri, sat, sun], except: [2031-12-25] }
schedules:
  orders: { ${orders}, job: { exec: load } }
  report:
    { ${report}, jobs: { orders: { wait: { ${wait} } } } }
`;
  const notices = new Notices();
  noticeFiles([parseJobFile(text, 'f', notices)], FRIDAY_MS);
  return notices.lines();
}

it.each([
  [`${DAILY}, timeZone: Asia/Tokyo`, DAILY, 'days in the time zone Asia/Tokyo, while its own are days in UTC'],
  [`${DAILY}, timeZone: Europe/London`, 'every: 1d', 'Europe/London'],
  ['cron: 0 6 * * mon-fri', DAILY, 'such as Saturday 2027-01-02'],
  [`${DAILY}, workdays: office`, DAILY, 'with the working days office, such as Saturday 2027-01-02'],
  [`${DAILY}, workdays: shop`, `${DAILY}, workdays: office`, 'such as Thursday 2031-12-25'],
  [`${DAILY}, workdays: elsewhere`, DAILY, 'the days off of elsewhere'],
])('a wait for a schedule with "%s" from one with "%s" gets a notice at its line', (orders, report, text) => {
  const notices = noticesOf(orders, report);
  expect(notices).toEqual([expect.stringContaining(text)]);
  expect(notices[0]).toMatch(/^f:8: /);
});

it.each([
  [DAILY, DAILY],
  [DAILY, `${DAILY}, workdays: office`],
  [DAILY, 'every: 1h'],
  [`${DAILY}, timeZone: Etc/UTC`, DAILY],
  ['cron: 0 6 * * mon-fri', `${DAILY}, workdays: office`],
  [`${DAILY}, workdays: elsewhere`, `${DAILY}, workdays: elsewhere`],
  ['cron: 0 6 1 * *, workdays: office, onDayOff: next', 'cron: 0 7 1 * *, workdays: office, onDayOff: next'],
  ['keepRuns: 10', DAILY],
])('a wait for a schedule with "%s" from one with "%s" gets no notice', (orders, report) => {
  expect(noticesOf(orders, report)).toEqual([]);
});

it('a schedule of working days that needs its own yesterday is told about Monday', () => {
  expect(noticesOf(DAILY, `${DAILY}, workdays: office`, 'schedule: report, daysBefore: 1')).toEqual([
    expect.stringContaining('such as Sunday 2027-01-03, so the run for 2027-01-04 would wait in vain'),
  ]);
});

it("a weekly schedule may wait for the last week's run", () => {
  expect(noticesOf(DAILY, 'cron: 0 6 * * mon', 'schedule: report, daysBefore: 7')).toEqual([]);
});

it.each([
  [`${DAILY}, until: 2027-02-01T12:00Z`, 'no run for 2027-02-02 because of its until'],
  [`${DAILY}, from: 2027-02-01T00:00Z`, 'no run for 2027-01-01 because of its from'],
  ['cron: 0 * * * mon-fri', 'such as Saturday 2027-01-02'],
])('a daily wait for a schedule with "%s" is told of the first day without a run', (orders, text) => {
  expect(noticesOf(orders, DAILY)).toEqual([expect.stringContaining(text)]);
});

it.each(['until: 2027-02-01T12:00Z', 'from: 2027-02-01T00:00Z'])(
  'two schedules that both have "%s" get no notice',
  (bound) => {
    expect(noticesOf(`cron: 0 * * * *, ${bound}`, `${DAILY}, ${bound}`)).toEqual([]);
    expect(noticesOf(DAILY, `${DAILY}, ${bound}`, 'schedule: report, daysBefore: 1')).toEqual([]);
  },
);

it('a range gets a notice if any of its days has no run', () => {
  const noticesOfRange = (days: string) =>
    noticesOf('cron: 0 6 * * mon-fri', 'cron: 0 6 * * sat', `schedule: orders, daysBefore: ${days}`);
  expect(noticesOfRange('1-5')).toEqual([]);
  expect(noticesOfRange('1-6')).toEqual([
    expect.stringContaining('such as Sunday 2027-01-03, so the run for 2027-01-09 would wait in vain'),
  ]);
});

it('a frequent schedule gets a notice only if it waits for the same day of another frequent schedule', () => {
  const hourly = 'cron: 0 * * * *, overlap: bufferAll';
  expect(noticesOf(hourly, 'every: 6h')).toEqual([expect.stringContaining('waits for the whole day of orders')]);
  expect(noticesOf(hourly, hourly, 'schedule: orders, daysBefore: 1')).toEqual([]);
  expect([...noticesOf(hourly, DAILY), ...noticesOf(DAILY, hourly)]).toEqual([]);
});
