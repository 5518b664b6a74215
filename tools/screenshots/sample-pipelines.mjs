// The schedules behind the manual's pictures of the calendar and the graph: 50 that wait for each other, and a year of
// hourly runs. One hour has failed, a few are missing, and one has run again after it was used.
import { execFileSync } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { appMain } from '../lib/ensure.mjs';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const TIME_ZONE = 'Europe/Berlin';
/** All schedules but `orders` have runs for this many days. */
const RECENT_DAYS = 21;
const SETTLE_TIMEOUT_MS = 1_200_000;

const HOURLY = ['orders', 'clicks'];
const WEEKLY = ['board-report', 'campaign-report', 'stock-report'];
/** The schedules that each schedule waits for. Each comes after its upstreams. */
const WAITS = {
  'daily-sales': ['orders', 'refunds'],
  'net-payments': ['payments', 'exchange-rates'],
  'customer-profiles': ['customers', 'newsletter-list'],
  sessions: ['clicks', 'app-events'],
  'ad-costs': ['search-ads', 'social-ads'],
  catalogue: ['products', 'prices'],
  'stock-levels': ['warehouse-north', 'warehouse-south'],
  revenue: ['daily-sales', 'net-payments'],
  'tax-ledger': ['net-payments'],
  segments: ['customer-profiles', 'sessions'],
  attribution: ['sessions', 'ad-costs'],
  'search-index': ['catalogue'],
  availability: ['catalogue', 'stock-levels'],
  'reorder-list': ['stock-levels'],
  'revenue-to-date': ['revenue', 'revenue-to-date'],
  forecast: ['revenue', 'segments'],
  'tax-export': ['tax-ledger'],
  'churn-scores': ['segments'],
  recommendations: ['segments', 'availability'],
  'campaign-report': ['attribution'],
  'shop-feed': ['availability'],
  'stock-report': ['reorder-list'],
  'board-report': ['revenue-to-date', 'forecast'],
  'win-back-mails': ['churn-scores'],
  'home-page': ['recommendations'],
  'ticket-topics': ['tickets', 'chats'],
  'support-digest': ['ticket-topics'],
  'restore-test': ['backup'],
  payroll: ['timesheets', 'absences'],
  payslips: ['payroll'],
  'staff-costs': ['payroll'],
};
const SOURCES = [...new Set(Object.values(WAITS).flat())].filter((name) => !(name in WAITS));

/** Creates the schedules and their runs, unless the cluster has them. Returns the day of the hour that has failed. */
export async function createSamplePipelines(url, address) {
  const call = async (path, body) => {
    const post = body && {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json' },
    };
    const response = await fetch(`${url}/v1/${path}`, post);
    if (!response.ok) throw new Error(`${path} failed: ${await response.text()}`);
    return response.json();
  };
  if ((await call('schedules')).schedules.length === 0) await createRuns(call, address);
  return (await call('jobs?schedule=orders&states=failed')).jobs[0].date;
}

async function createRuns(call, address) {
  const nowMs = Date.now();
  const noonMs = (daysAgo) => (Math.floor(nowMs / DAY_MS) - daysAgo) * DAY_MS + 12 * HOUR_MS;
  const dayOf = (daysAgo) => new Date(noonMs(daysAgo)).toISOString().slice(0, 10);
  const backfill = (name, period) => call(`schedules/${name}:backfill`, { overlap: 'allowAll', ...period });
  const names = [...SOURCES, ...Object.keys(WAITS)];
  const schedules = Object.fromEntries(names.map((name) => [name, scheduleOf(name, noonMs(6))]));
  execFileSync(process.execPath, [appMain('cli'), 'submit', '-f', '-'], {
    input: JSON.stringify({ schedules }),
    stdio: 'pipe',
    env: { ...process.env, SYNOD_ADDRESS: address },
  });

  await backfill('orders', { from: dayOf(365), toMs: noonMs(140) });
  await backfill('orders', { fromMs: noonMs(140) + 4 * HOUR_MS, toMs: nowMs });
  await settle(call);
  for (const name of names.filter((it) => it !== 'orders')) {
    // A weekly run needs the seven days before it, and a run that uses an hourly schedule needs its yesterday.
    await backfill(name, {
      from: dayOf(RECENT_DAYS + (HOURLY.includes(name) ? 1 : 0) - (WEEKLY.includes(name) ? 7 : 0)),
      toMs: nowMs,
    });
  }
  await settle(call);
  await backfill('search-ads', { from: dayOf(9), through: dayOf(9) });
  await settle(call);
}

function scheduleOf(name, failingMs) {
  const isWeekly = WEEKLY.includes(name);
  const daily = name in WAITS ? '30 0 * * *' : '10 0 * * *';
  const timing = { cron: HOURLY.includes(name) ? '0 * * * *' : isWeekly ? '0 6 * * 1' : daily, timeZone: TIME_ZONE };
  if (name === 'orders') return { ...timing, job: { exec: `test "$SYNOD_NOMINAL_TIME_MS" != ${failingMs}` } };
  if (!(name in WAITS)) return { ...timing, job: { exec: 'true' } };
  const daysBefore = (upstream) => (isWeekly ? '1-7' : Number(upstream === name || HOURLY.includes(upstream)));
  const waits = WAITS[name].map((schedule) => [schedule, { wait: { schedule, daysBefore: daysBefore(schedule) } }]);
  return { ...timing, jobs: { ...Object.fromEntries(waits), compute: { needs: WAITS[name], exec: 'true' } } };
}

/** Waits until no command is ready or running. The runs that wait for the failed hour stay unfinished. */
async function settle(call) {
  const deadlineMs = Date.now() + SETTLE_TIMEOUT_MS;
  while ((await call('jobs?childJobs=true&states=ready&states=assigned&states=running&pageSize=1')).jobs.length > 0) {
    if (Date.now() > deadlineMs) throw new Error('the sample runs did not finish');
    await pause(2_000);
  }
}
