import { comparedRows, takeTurns } from '../comparison.js';
import { setupsOf, sizesOf } from '../one-at-a-time/setups.js';
import type { SetupOptions } from '../one-at-a-time/setups.js';
import { withResources } from '../peers/resources.js';
import type { Row } from '../report.js';
import { BacklogMeter } from './backlog-meter.js';
import { CAPACITIES, LANGUAGES, QUEUE_KINDS } from './contender.js';
import type { Contender, Language, QueueKind } from './contender.js';
import { openRoute } from './network.js';
import { startBullMq, startCelery } from './peer-contenders.js';
import { SynodSystem } from './synod-contenders.js';

/** An option that is undefined selects all of its usual values. */
export interface OrdinaryOptions extends SetupOptions {
  readonly rounds: number;
  readonly backlogMs: number;
  readonly language: Language | undefined;
  readonly queueKind: QueueKind | undefined;
  readonly jobMs: number | undefined;
  readonly roundTripMs: number | undefined;
}

const JOB_DURATIONS_MS = [5, 50];
const ROUND_TRIPS_MS = [0, 1];
const WARM_UP_CELL = { capacity: 50, waitMs: 5 };
const WARM_UP_JOBS = 3_000;

/** Compares Synod with BullMQ and Celery for workers of an ordinary size that work through a backlog. */
export async function measureOrdinary(options: OrdinaryOptions): Promise<Row[]> {
  const rows: Row[] = [];
  for (const roundTripMs of selected(options.roundTripMs, ROUND_TRIPS_MS)) {
    rows.push(...(await measureOnNetwork(roundTripMs, options)));
  }
  return rows;
}

function measureOnNetwork(roundTripMs: number, options: OrdinaryOptions): Promise<Row[]> {
  const networkName = roundTripMs === 0 ? 'loopback' : `round trip of ${roundTripMs} ms`;
  const queues = selected(options.queueKind, QUEUE_KINDS);
  return withResources(async (keepServer) => {
    const route = openRoute(roundTripMs, keepServer);
    const systems: SynodSystem[] = [];
    for (const setup of setupsOf(options)) systems.push(await SynodSystem.start(setup, route, keepServer));
    const rows: Row[] = [];
    for (const language of selected(options.language, LANGUAGES)) {
      await withResources(async (keep) => {
        const meter = keep(new BacklogMeter());
        const testbed = { endsFile: meter.endsFile, route, keep };
        const contenders: Contender[] = [];
        if (language === 'python') contenders.push(...(await startCelery(testbed)));
        else for (const copies of sizesOf(options)) contenders.push(...(await startBullMq(copies, testbed)));
        for (const system of systems) contenders.push(...(await system.startContenders(language, queues, testbed)));
        rows.push(...(await compare(`${language}, ${networkName}`, contenders, meter, options)));
      });
    }
    return rows;
  });
}

async function compare(
  scenario: string,
  contenders: readonly Contender[],
  meter: BacklogMeter,
  { rounds, jobMs, backlogMs }: OrdinaryOptions,
): Promise<Row[]> {
  for (const contender of contenders) await meter.rateOf(contender, WARM_UP_CELL, contender.warmUpJobs ?? WARM_UP_JOBS);
  const rows: Row[] = [];
  for (const waitMs of selected(jobMs, JOB_DURATIONS_MS)) {
    for (const capacity of CAPACITIES) {
      const metric = `${waitMs} ms, capacity ${capacity}`;
      const measure = async (contender: Contender) => ({
        [metric]: await meter.rateFor(contender, { capacity, waitMs }, backlogMs),
      });
      // A cell's first backlog only finds the size for the next.
      for (const contender of contenders) await measure(contender);
      rows.push(...comparedRows(scenario, metric, 'jobs/s', await takeTurns(scenario, contenders, rounds, measure)));
    }
  }
  return rows;
}

function selected<T>(choice: T | undefined, all: readonly T[]): readonly T[] {
  return choice === undefined ? all : [choice];
}
