import { withResources } from '../peers/resources.js';
import type { Row } from '../report.js';
import { Api } from './api.js';
import { BACKGROUND_WORK } from './background-work.js';
import { CALLS } from './calls/all.js';
import type { CallContext, Calls, Testbed } from './calls/context.js';
import type { RpcName } from './declared-rpcs.js';
import { buildLargeState, sizesAt } from './large-state.js';
import { Meter } from './meter.js';
import { createCluster, MEASURED, startReceiver, startWorker } from './testbed.js';

export interface HoldOptions {
  /** The size of the state, as a percentage of the full size. */
  readonly statePercent: number;
}

/** Builds one large state, and measures how long each RPC holds the coordinator's main thread. The longest come first. */
export function measureHolds({ statePercent }: HoldOptions): Promise<Row[]> {
  return withResources(async (keep) => {
    const receiverUrl = keep(await startReceiver()).url;
    const cluster = keep(await createCluster());
    await cluster.startAll();
    keep(await startWorker(cluster));
    const api = keep(new Api(cluster.addressOf(MEASURED)));
    const sizes = sizesAt(statePercent);
    const largeJobs = await buildLargeState(api, sizes, receiverUrl);
    const testbed = { cluster, api, sizes, largeJobs, receiverUrl };

    const rows: Row[] = [];
    for (const name of Object.keys(CALLS) as RpcName[]) rows.push(await measureRpc(testbed, name));
    for (const [name, work] of Object.entries(BACKGROUND_WORK)) {
      const meter = new Meter(cluster, name);
      rows.push(await meter.rowOf(() => work(testbed, meter)));
    }
    return rows.sort((left, right) => right.value - left.value);
  });
}

export function measureRpc<Name extends RpcName>(testbed: Testbed, name: Name): Promise<Row> {
  const meter = new Meter(testbed.cluster, name);
  const calls: Calls[Name] = CALLS[name];
  return meter.rowOf(() =>
    withResources((keep) => {
      const context: CallContext<Name> = {
        ...testbed,
        keep,
        meter,
        send: (description, ...requests) => meter.measure(description, () => testbed.api.call(name, ...requests)),
      };
      return calls(context);
    }),
  );
}
