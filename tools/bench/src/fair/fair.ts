import { loadavg } from 'node:os';
import { LocalCluster } from '@synod/e2e';
import { comparedRows, takeTurns } from '../comparison.js';
import type { Figures } from '../comparison.js';
import { machineMs } from '../one-at-a-time/machine-time.js';
import { sizesOf } from '../one-at-a-time/setups.js';
import { BacklogMeter, payloadOf } from '../ordinary/backlog-meter.js';
import { LANGUAGES } from '../ordinary/contender.js';
import type { Language } from '../ordinary/contender.js';
import { withResources } from '../peers/resources.js';
import type { Row } from '../report.js';
import { SLOTS, startOnRedis, startOnSynod } from './applications.js';
import type { FairApplication } from './applications.js';

export interface FairOptions {
  readonly rounds: number;
  /** The number of jobs in a backlog whose rate is measured. Default: 2,000. */
  readonly jobs: number | undefined;
  readonly coordinators: number | undefined;
  readonly language: Language | undefined;
  /** If set, only the rate of such jobs is measured. */
  readonly jobMs: number | undefined;
}

const LIBRARIES = { typescript: 'BullMQ', python: 'Celery' };
const LARGE_JOBS = Array.from({ length: 5_000 }, (_, index) => payloadOf(50, 'large', index));
const SMALL_JOBS = Array.from({ length: 100 }, (_, index) => payloadOf(50, `small-${Math.floor(index / 5)}`, index));
const MAX_LARGE_STARTS = 200;
const LAST_END = 'last small job ends';
const LARGE_STARTS = 'large jobs started meanwhile';
const LOAD = 'load average';

/** Compares a BullMQ program and a Celery application on Redis with the same in a fair queue. */
export async function measureFair(options: FairOptions): Promise<Row[]> {
  const rows: Row[] = [];
  for (const language of options.language ? [options.language] : LANGUAGES)
    rows.push(...(await measureLibrary(language, options)));
  return rows;
}

function measureLibrary(language: Language, options: FairOptions): Promise<Row[]> {
  const { rounds, jobs = 2_000, jobMs } = options;
  const scenario = `fair, ${LIBRARIES[language]}`;
  return withResources(async (keep) => {
    const meter = keep(new BacklogMeter());
    const bed = { endsFile: meter.endsFile, keep };
    const applications = [await startOnRedis(language, bed)];
    for (const coordinators of sizesOf(options))
      applications.push(await startOnSynod(language, keep(await LocalCluster.start({ coordinators, agents: 0 })), bed));
    const rateOf = (application: FairApplication, waitMs: number) =>
      meter.rateOf(application, { capacity: SLOTS.rate, waitMs }, jobs);
    for (const application of applications) await rateOf(application, 5);

    const rows: Row[] = [];
    for (const waitMs of jobMs === undefined ? [50, 5] : [jobMs]) {
      const metric = `backlog, ${waitMs} ms`;
      const rates = await takeTurns(scenario, applications, rounds, async (application) => ({
        [metric]: await rateOf(application, waitMs),
        [LOAD]: loadavg()[0] ?? NaN,
      }));
      rows.push(...comparedRows(scenario, metric, 'jobs/s', rates));
    }
    if (jobMs !== undefined) return rows;

    // On Redis, a round takes a minute, and the order of the jobs decides its figures.
    const waits = await takeTurns(scenario, applications, 1, (application) =>
      measureSmallCustomers(application, meter),
    );
    const starts = comparedRows(scenario, LARGE_STARTS, 'jobs', waits);
    return [
      ...rows,
      ...comparedRows(scenario, LAST_END, 's', waits),
      ...starts.map((row, index) => (index === 0 ? row : { ...row, atMost: MAX_LARGE_STARTS })),
    ];
  });
}

/** Submits the jobs of one large customer and then those of 20 small ones. The time starts between the two. */
async function measureSmallCustomers(application: FairApplication, meter: BacklogMeter): Promise<Figures> {
  const slots = SLOTS.smallCustomers;
  const untilEnded = (customer: string, jobs: number) =>
    meter.runsOf(application, (lines) => lines.filter((line) => line.includes(customer)).length >= jobs);
  meter.forgetRuns();
  await application.submit(slots, LARGE_JOBS);
  const fromMs = machineMs();
  await application.submit(slots, SMALL_JOBS);
  await untilEnded('small', SMALL_JOBS.length);
  // A job is recorded when it ends, so the large customer's running jobs are awaited too.
  await (application.dropBacklog ? application.dropBacklog(slots) : untilEnded('large', LARGE_JOBS.length));

  const runs = await untilEnded('small', SMALL_JOBS.length);
  const toMs = Math.max(...runs.filter(({ customer }) => customer !== 'large').map(({ endMs }) => endMs));
  const meanwhile = runs.filter(({ customer, startMs }) => customer === 'large' && startMs >= fromMs && startMs < toMs);
  return { [LAST_END]: (toMs - fromMs) / 1_000, [LARGE_STARTS]: meanwhile.length, [LOAD]: loadavg()[0] ?? NaN };
}
