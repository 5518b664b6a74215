import type { CallContext } from '@synod/rpc';
import type { ProposeFor } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import type { Transport } from '../../kernel/transport/transport.js';
import type { Feature } from '../feature.js';
import type { Peers } from '../peers/index.js';
import { adoptStore } from './adopt-store.js';
import { AdoptedFolders } from './adopted-folders.js';
import { BufferedUploads } from './buffered-uploads.js';
import { LostValues } from './lost-values.js';
import { askPeersForProbe, probeRpcs } from './probe-rpcs.js';
import { SignsOfLife } from './signs-of-life.js';
import { StoreAccess } from './store-access.js';
import { StoreMonitor } from './store-monitor.js';
import { StoreProbe } from './store-probe.js';
import { StorePublisher } from './store-publisher.js';
import { surveyVoters } from './store-survey.js';
import { StoreSweeper } from './store-sweeper.js';
import { Transfers } from './transfers.js';
import { ValueDownloads } from './value-downloads.js';
import { ValueMetrics } from './value-metrics.js';
import type { OwnStore } from './value-options.js';
import { ValuePermissions } from './value-permissions.js';
import { valueRpcs } from './value-rpcs.js';
import { ValueUploads } from './value-uploads.js';

export { valueStoreCondition } from './value-status.js';

export interface ValuesOptions {
  readonly propose: ProposeFor;
  readonly findJob: FindJob;
  readonly transport: Pick<Transport, 'clusterClient' | 'paxosClient'>;
  readonly checkMember: Peers['checkMember'];
  /** Undefined without `--value-store`. */
  readonly own: OwnStore | undefined;
}

/** Streams large values to and from the value store, watches the store, and removes what the state no longer names. */
export function valuesFeature(kernel: Kernel, options: ValuesOptions) {
  const { propose: proposeFor, findJob, transport, checkMember, own } = options;
  const { view, reads, identity, members, propose, proposeAsLeader, clock, timers, logger, component } = kernel;
  const probe = new StoreProbe({ members, identity, clock, isSeenBy: askPeersForProbe(identity, transport) });
  const monitor = new StoreMonitor(own, { view, reads, identity, clock, timers, logger, component, probe });
  const access = new StoreAccess(monitor, { view, reads, identity, clock, timers });
  const survey = () => surveyVoters({ members, identity, monitor, transport });
  const metrics = new ValueMetrics(view.values, monitor);
  const transfers = new Transfers({ clock, timers }, (direction, bytes) => metrics.transferred(direction, bytes));
  const lostValues = new LostValues({ view, clock, timers, logger, component, monitor, access });
  const downloads = new ValueDownloads({
    view,
    reads,
    identity,
    logger,
    access,
    monitor,
    transfers,
    metrics,
    lostValues,
  });
  const uploads = new ValueUploads({ view, timers, propose, proposeFor, access, monitor, transfers });
  const buffered = new BufferedUploads(uploads, timers);
  const publisher = new StorePublisher({ view, proposeAsLeader, clock, timers, logger, own, survey });
  const signs = new SignsOfLife({ view, clock, timers, logger, monitor });
  const adopted = new AdoptedFolders({ view, proposeAsLeader, logger, signs });
  const sweeper = new StoreSweeper({ view, clock, timers, logger, monitor, adopted });
  if (own !== undefined) {
    kernel.onApplied(({ droppedObjects }) => droppedObjects && sweeper.dropped(droppedObjects));
    kernel.onReplaced(() => sweeper.sweepSoon());
  }
  return {
    exports: {
      storeValue: (bytes: Uint8Array, call: CallContext) => buffered.store(bytes, call),
    },
    rpcs: defineRpcs({
      ...probeRpcs({ own, access, checkMember }),
      ...valueRpcs({
        clock,
        timers,
        permissions: new ValuePermissions({ view, reads, findJob }),
        uploads,
        downloads,
        adopt: (call) =>
          adoptStore({ view, reads, identity, clock, timers, proposeFor, monitor, access, survey, signs }, call),
      }),
    }),
    leaderTasks: own === undefined ? [publisher] : [publisher, sweeper, signs, lostValues],
    metrics: (registry) => metrics.register(registry),
    status: () => {
      const report = monitor.report();
      return {
        valueStore: report && { ...report, lostObjects: lostValues.objects(), otherClusterRuns: signs.isOtherRunning },
      };
    },
    start: () => {
      monitor.start();
      lostValues.start();
    },
    drain: () => monitor.stop(),
    stop: () => {
      monitor.stop();
      lostValues.stop();
      own?.store.close();
    },
  } satisfies Feature;
}
