import { backoffMs, fraction } from '@synod/base';
import type { CancelTimer } from '@synod/base';
import type { NodeRecord } from '@synod/jobs';
import type { DriverContext } from '../driven-node-store.js';
import { asDiscoveryError } from '../node-store.js';
import type { NodeKind } from '../node-store.js';
import type { ZooKeeperClient } from './zookeeper-client.js';
import { nodeFromData, parseRegistrationName } from './zookeeper-records.js';

const FIRST_RETRY_MS = 100;
const LONGEST_RETRY_MS = 2_000;
/**
 * The delay between a change in the ZooKeeper folder and reading the folder again. A random extra delay of up to the
 * same length is added. Thanks to the delay, a burst of changes causes only one read.
 */
const PAUSE_MS = 20;

/**
 * Watches the node registrations in one ZooKeeper folder, and keeps this process's list of known nodes up to date with
 * them.
 */
export class FolderWatch {
  /** The folder's entries by name. The value is undefined for an entry that is not a valid registration. */
  private known = new Map<string, NodeRecord | undefined>();
  private isRefreshing = false;
  /** True if the folder changed after the current read began, so another read is needed. */
  private changedMeanwhile = false;
  private failures = 0;
  private cancelNext: CancelTimer = () => undefined;
  private closed = false;

  constructor(
    private readonly settings: { readonly kind: NodeKind; readonly folder: string },
    private readonly client: ZooKeeperClient,
    private readonly context: DriverContext,
  ) {}

  changed(path: string): void {
    if (path === this.settings.folder) this.scheduleRefresh(PAUSE_MS * (1 + fraction(this.context.modules.random)));
  }

  refresh(): void {
    this.scheduleRefresh(0);
  }

  close(): void {
    this.closed = true;
    this.cancelNext();
  }

  private scheduleRefresh(delayMs: number): void {
    this.changedMeanwhile = true;
    if (this.isRefreshing || this.closed) return;
    this.cancelNext();
    this.cancelNext = this.context.modules.timers.after(delayMs, () => void this.refreshOnce());
  }

  private async refreshOnce(): Promise<void> {
    const { health, membership, modules } = this.context;
    const component = `watch of ${this.settings.kind}`;
    this.isRefreshing = true;
    this.changedMeanwhile = false;
    let pauseMs = PAUSE_MS;
    try {
      await this.readAll();
      if (this.closed) return;
      this.failures = 0;
      health.recovered(component);
      membership.setKind(this.settings.kind, this.inOrder());
    } catch (caught) {
      const { facts, message } = asDiscoveryError('zookeeper', caught);
      this.failures += 1;
      this.changedMeanwhile = true;
      health.failed(component, facts.code === 'storeUnavailable' ? facts.reason : message);
      pauseMs = backoffMs(this.failures, FIRST_RETRY_MS, LONGEST_RETRY_MS, modules.random);
    }
    this.isRefreshing = false;
    if (this.changedMeanwhile) this.scheduleRefresh(pauseMs);
  }

  private async readAll(): Promise<void> {
    const { kind, folder } = this.settings;
    const names = await this.client.list(folder, true);
    const read = async (name: string): Promise<readonly [string, NodeRecord | undefined]> => {
      if (this.known.has(name)) return [name, this.known.get(name)];
      const data = parseRegistrationName(name) === undefined ? undefined : await this.client.read(`${folder}/${name}`);
      return [name, data === undefined ? undefined : nodeFromData(kind, data)];
    };
    this.known = new Map(await Promise.all(names.map(read)));
  }

  /**
   * Returns the registered nodes, oldest registration first. If one process has registered several times, its newest
   * registration then comes last and overrides the others.
   */
  private inOrder(): readonly NodeRecord[] {
    const stampOf = (name: string): string => parseRegistrationName(name)?.stamp ?? '';
    const sorted = [...this.known].sort(([left], [right]) => (stampOf(left) < stampOf(right) ? -1 : 1));
    return sorted.flatMap(([, node]) => (node === undefined ? [] : [node]));
  }
}
