import { UsageError } from '@synod/config';
import { THIS_BUILD } from '../life/build-cluster.js';
import { setupsOf } from '../one-at-a-time/setups.js';
import type { Setup, SetupOptions } from '../one-at-a-time/setups.js';
import { withResources } from '../peers/resources.js';
import type { Row } from '../report.js';
import { countWorkloads } from './count-workloads.js';
import { boundOf, readRecorded, record } from './recorded.js';
import { callsBy } from './summary.js';
import type { Grouping, Summary } from './summary.js';

export interface CountsOptions extends SetupOptions {
  /** Also lists where the calls are. */
  readonly by: Grouping | undefined;
  /** Records this build's counts as the ones that later runs are held to. */
  readonly record: boolean;
}

/** One build's summary for one workload and role. */
interface Result {
  readonly setup: Setup;
  readonly summary: Summary;
}

/** A listing leaves out the places that have less than this share of a process's calls. */
const LISTED_SHARE = 0.002;

/** Counts the function calls and the allocated bytes of each process for one job. */
export async function measureCounts(options: CountsOptions): Promise<Row[]> {
  const setups = setupsOf(options);
  if (options.record && !setups.some(isRecorded)) {
    throw new UsageError({ code: 'unexpectedArgument', option: '--record' }, '--record needs --coordinators 1');
  }
  const resultsByName = new Map<string, Result[]>();
  for (const setup of setups) {
    const summaries = await withResources((keep) => countWorkloads(setup, keep));
    if (options.record && isRecorded(setup)) record(summaries);
    for (const [name, summary] of summaries) {
      resultsByName.set(name, [...(resultsByName.get(name) ?? []), { setup, summary }]);
    }
  }
  return [...resultsByName].flatMap(([name, results]) => [
    ...totalRows(name, results),
    ...(options.by === undefined ? [] : listingRows(name, results, options.by)),
  ]);
}

/** With several coordinators, timing decides how many messages they exchange. So only one coordinator's counts bind. */
function isRecorded({ checkout, coordinators }: Setup): boolean {
  return checkout === THIS_BUILD.checkout && coordinators === 1;
}

function totalRows(scenario: string, results: readonly Result[]): Row[] {
  const rowsOf = (metric: string, unit: string, valueOf: (summary: Summary) => number | undefined): Row[] =>
    results.flatMap(({ setup, summary }) => {
      const value = valueOf(summary);
      if (value === undefined) return [];
      const first = results.find((it) => it.setup.coordinators === setup.coordinators)?.summary ?? summary;
      const times = first === summary ? {} : { times: value / (valueOf(first) ?? NaN) };
      const bound = metric === 'own calls' && isRecorded(setup) ? boundOf(readRecorded(), scenario) : {};
      return [{ scenario, metric, contender: setup.name, value, unit, ...times, ...bound }];
    });
  return [
    ...rowsOf('own calls', 'calls', ({ ownCalls }) => ownCalls),
    ...rowsOf('all calls', 'calls', ({ allCalls }) => allCalls),
    ...rowsOf('allocated', 'bytes', ({ allocatedBytes }) => allocatedBytes),
  ];
}

/** Lists the calls of each place, with the builds below one another. */
function listingRows(scenario: string, results: readonly Result[], grouping: Grouping): Row[] {
  const listings = results.map(({ setup, summary }) => ({
    contender: setup.name,
    calls: new Map(callsBy(grouping, summary.sites)),
    leastListed: summary.allCalls * LISTED_SHARE,
  }));
  const places = listings.flatMap(({ calls, leastListed }) =>
    [...calls].filter(([, count]) => count >= leastListed).map(([place]) => place),
  );
  return [...new Set(places)].flatMap((place) =>
    listings.map(({ contender, calls }) => ({
      scenario,
      metric: 'calls in',
      contender,
      value: calls.get(place) ?? 0,
      unit: 'calls',
      note: place,
    })),
  );
}
