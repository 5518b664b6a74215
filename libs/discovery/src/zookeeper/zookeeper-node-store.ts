import type { CancelTimer } from '@synod/base';
import type { NodeRecord } from '@synod/jobs';
import { DrivenNodeStore } from '../driven-node-store.js';
import type { DriverContext, StoreDriver } from '../driven-node-store.js';
import { sameNode } from '../membership.js';
import { incarnationOutdated, NODE_KINDS } from '../node-store.js';
import type { DiscoveryModules, NodeKind, NodeStore } from '../node-store.js';
import { FolderWatch } from './folder-watch.js';
import { ZooKeeperClient } from './zookeeper-client.js';
import { nodeToData, parseRegistrationName, registrationName } from './zookeeper-records.js';
import { ZooKeeperSession } from './zookeeper-session.js';
import type { ZooKeeperOptions } from './zookeeper-session.js';

export interface ZooKeeperNodeStoreOptions extends ZooKeeperOptions {
  /** The root of all paths that the store uses: `/` or `/some/path`. It is created if needed. */
  readonly chroot: string;
}

/** The delay before retrying when an expired registration could not be deleted. */
const RETRY_MS = 1_000;

/**
 * Creates a node store (a directory of running Synod processes) in ZooKeeper. Each process is registered as an
 * ephemeral znode in a folder such as `/synod/worker`. A registration disappears when its ZooKeeper session ends, or
 * when its TTL passes without a renewal.
 */
export function createZooKeeperNodeStore(options: ZooKeeperNodeStoreOptions, modules: DiscoveryModules): NodeStore {
  return new DrivenNodeStore('zookeeper', modules, (context) => new ZooKeeperDriver(options, context));
}

/** A registration that this process created, with the timer that expires it. */
interface Registered {
  readonly node: NodeRecord;
  readonly path: string;
  readonly cancelEnd: CancelTimer;
}

class ZooKeeperDriver implements StoreDriver {
  private readonly session: ZooKeeperSession;
  private readonly client: ZooKeeperClient;
  private readonly registered = new Map<string, Registered>();
  private readonly watches = new Map<NodeKind, FolderWatch>();
  private stamps = 0;

  constructor(
    private readonly options: ZooKeeperNodeStoreOptions,
    private readonly context: DriverContext,
  ) {
    const eachWatch = (act: (watch: FolderWatch) => void): void => {
      for (const watch of this.watches.values()) act(watch);
    };
    this.session = new ZooKeeperSession(options, context.modules, {
      connected: () => {
        context.health.recovered('session');
        eachWatch((watch) => watch.refresh());
      },
      disconnected: (reason) => context.health.failed('session', reason),
      changed: (path) => eachWatch((watch) => watch.changed(path)),
    });
    this.client = new ZooKeeperClient(this.session, options.auth !== undefined);
  }

  async renew(node: NodeRecord): Promise<void> {
    const known = this.registered.get(node.nodeId);
    const isThere = known !== undefined && sameNode(known.node, node) && (await this.client.exists(known.path));
    const path = isThere ? known.path : await this.createRegistration(node);
    this.remember({ node, path });
    if (known !== undefined && known.path !== path) await this.client.remove(known.path);
  }

  async remove(nodeId: string, incarnation: number): Promise<void> {
    this.forget(nodeId);
    for (const kind of NODE_KINDS) await this.removeOthers(kind, nodeId, (found) => found <= incarnation);
  }

  watching(kind: NodeKind | undefined): void {
    for (const each of kind === undefined ? NODE_KINDS : [kind]) {
      if (this.watches.has(each)) continue;
      const watch = new FolderWatch({ kind: each, folder: this.folder(each) }, this.client, this.context);
      this.watches.set(each, watch);
      watch.refresh();
    }
  }

  async close(): Promise<void> {
    for (const watch of this.watches.values()) watch.close();
    for (const nodeId of [...this.registered.keys()]) this.forget(nodeId);
    await this.session.close();
  }

  /**
   * Registers a Synod process in ZooKeeper and returns the registration's path. Also deletes the registrations of older
   * processes with the same node id. An older process learns that it was replaced when it finds its registration gone.
   */
  private async createRegistration(node: NodeRecord): Promise<string> {
    const { nodeId, incarnation, kind } = node;
    const newest = await this.removeOthers(kind, nodeId, (found) => found < incarnation);
    if (newest > incarnation) {
      this.forget(nodeId);
      throw incarnationOutdated(node, newest);
    }
    const { clock, random } = this.context.modules;
    // Build a unique stamp for the registration's name. The time and counter order the stamps of this process. The
    // random part keeps them distinct from the stamps of other processes.
    const stamp = [clock.wallMs(), (this.stamps += 1), random.nextUint32()].map((part) =>
      part.toString(36).padStart(9, '0'),
    );
    const path = `${this.folder(kind)}/${registrationName(node, stamp.join('-'))}`;
    await this.client.createEphemeral(path, nodeToData(node));
    return path;
  }

  /**
   * Deletes those registrations of a node for whose incarnation (restart number) `shouldRemove` returns true, even if
   * another process created them. Returns the highest incarnation found, or 0 if the node has no registration.
   */
  private async removeOthers(
    kind: NodeKind,
    nodeId: string,
    shouldRemove: (incarnation: number) => boolean,
  ): Promise<number> {
    const folder = this.folder(kind);
    let newest = 0;
    for (const name of await this.client.list(folder, false)) {
      const found = parseRegistrationName(name);
      if (found?.nodeId !== nodeId) continue;
      newest = Math.max(newest, found.incarnation);
      if (shouldRemove(found.incarnation)) await this.client.remove(`${folder}/${name}`);
    }
    return newest;
  }

  /**
   * Records a registration, and sets a timer that deletes it after its TTL. The timer is needed because ZooKeeper would
   * keep the registration until the session ends.
   */
  private remember({ node, path }: Pick<Registered, 'node' | 'path'>): void {
    this.forget(node.nodeId);
    const endAfter = (delayMs: number): void => {
      const cancelEnd = this.context.modules.timers.after(delayMs, () => {
        this.client.remove(path).then(
          () => this.registered.get(node.nodeId)?.path === path && this.forget(node.nodeId),
          () => this.registered.get(node.nodeId)?.path === path && endAfter(RETRY_MS),
        );
      });
      this.registered.set(node.nodeId, { node, path, cancelEnd });
    };
    endAfter(node.ttlMs);
  }

  private forget(nodeId: string): void {
    this.registered.get(nodeId)?.cancelEnd();
    this.registered.delete(nodeId);
  }

  private folder(kind: NodeKind): string {
    return `${this.options.chroot === '/' ? '' : this.options.chroot}/synod/${kind}`;
  }
}
