import { rpcError } from '../rpc-error.js';

/** What a worker remembers of the cluster that it serves. */
export interface Followed {
  readonly clusterId: string;
  /** The number that the cluster's log slots and fencing tokens start from. It rises with each restore or recovery. */
  readonly base: number;
  /** The highest fencing token that the worker has received. */
  readonly token: number;
}

/**
 * Creates the error that says a coordinator belongs to an old cluster, which a restore from backup has since replaced.
 * Normally the outdated coordinator raises this error itself. The worker checks its Welcome too.
 */
export function clusterOutdated(): Error {
  return rpcError(
    'UNAVAILABLE',
    'CLUSTER_OUTDATED',
    'This coordinator belongs to a cluster that was restored or recovered elsewhere since: stop it. To have this worker serve it anyway, start the worker with an empty data directory.',
  );
}

const NONE: Followed = { clusterId: '', base: 0, token: 0 };
/** The minimum time between two saves of the highest fencing token. */
const SAVE_INTERVAL_MS = 10_000;

/**
 * Remembers which cluster a worker serves and the highest fencing token it has seen, so that the worker can refuse an
 * outdated cluster. Each cluster reports a number, `base`, that rises with every restore or recovery. If coordinators
 * from before a restore come back, their `base` is lower than the remembered one, and the worker refuses them.
 */
export class FollowedCluster {
  private savedAtMs = -Infinity;

  /** `save` writes what the worker knows about its cluster to disk, so that this knowledge survives a restart. */
  constructor(
    private latest: Followed = NONE,
    private readonly save: (followed: Followed) => void = () => undefined,
    private readonly monotonicMs: () => number = () => performance.now(),
  ) {}

  /**
   * Returns what the worker tells a coordinator, on connecting, about the cluster that it last served. From these
   * fields, a coordinator can detect that its own state is outdated.
   */
  get served(): { readonly servedClusterId: string; readonly servedToken: number; readonly servedBase: number } {
    const { clusterId, token, base } = this.latest;
    return { servedClusterId: clusterId, servedToken: token, servedBase: base };
  }

  /**
   * Records the cluster to which the worker has just connected. Throws if that cluster is outdated: its `base`, which
   * rises with every restore, is lower than one that the worker has seen before.
   */
  follow(clusterId: string, base: number): void {
    if (base < this.latest.base) throw clusterOutdated();
    if (clusterId !== this.latest.clusterId || base !== this.latest.base) this.note({ clusterId, base, token: 0 });
  }

  assigned(token: number): void {
    if (token <= this.latest.token) return;
    if (this.monotonicMs() - this.savedAtMs < SAVE_INTERVAL_MS) this.latest = { ...this.latest, token };
    else this.note({ ...this.latest, token });
  }

  private note(latest: Followed): void {
    this.latest = latest;
    this.savedAtMs = this.monotonicMs();
    this.save(latest);
  }
}
