import type { CancelTimer } from '@synod/base';
import { ValueStoreError } from '@synod/value-store';
import type { ValueStore } from '@synod/value-store';
import { READ_WAIT_MS } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { ValueStoreReport } from '../../kernel/member-status.js';
import { createMarker, hasMarker, listMarkers } from './store-layout.js';
import type { StoreProbe } from './store-probe.js';
import type { OwnStore } from './value-options.js';

export interface MonitorModules extends Pick<
  Kernel,
  'view' | 'reads' | 'identity' | 'clock' | 'timers' | 'logger' | 'component'
> {
  readonly probe: Pick<StoreProbe, 'isShared' | 'failure' | 'refresh'>;
}

const TICK_MS = 100;
const CHECK_INTERVAL_MS = 2_000;
/** A check that takes longer counts as a failure until it ends. */
const SLOW_CHECK_MS = 10_000;
/** How long the coordinators may take to agree on a store before that is reported as a problem. */
export const AGREEMENT_MS = 10_000;
/** How long a failed read or write is reported. A successful write ends the report of a failed one earlier. */
const FAILURE_REPORT_MS = 60_000;

export const LACKS_OPTION = '--value-store is not set';

/** The result of one check. */
interface Finding {
  /** The marker that the state had when the check began. */
  readonly wanted: string | undefined;
  readonly markers: readonly string[];
  readonly failure?: string;
}

interface Failure {
  readonly cause: string;
  readonly atMs: number;
}

/** Keeps checking whether this coordinator sees the cluster's value store, and gives a new store its marker. */
export class StoreMonitor {
  private finding: Finding | undefined;
  private checkBeganAtMs: number | undefined;
  private nextCheckAtMs = 0;
  /** The state's marker at the last check. A change makes the next check due at once. */
  private checkedMarker: string | undefined;
  private unagreedSinceMs: number | undefined;
  private failedWrite: Failure | undefined;
  private failedRead: Failure | undefined;
  private failedRemoval: string | undefined;
  private loggedProblem: string | undefined;
  private cancel: CancelTimer | undefined;

  constructor(
    readonly own: OwnStore | undefined,
    private readonly modules: MonitorModules,
  ) {}

  start(): void {
    this.cancel = this.modules.timers.every(this.own === undefined ? CHECK_INTERVAL_MS : TICK_MS, () => this.tick());
  }

  stop(): void {
    this.cancel?.();
  }

  /**
   * The cluster's store, if the last check has found its marker and the other coordinators share it. A store that takes
   * no probe counts too, so that a full or read-only store is still read and cleaned up.
   */
  get usableStore(): ValueStore | undefined {
    const marker = this.stateMarker;
    const isMarked = marker !== undefined && this.markers.includes(marker);
    const mayBeShared = this.modules.probe.isShared ?? this.probeFailure !== undefined;
    return isMarked && mayBeShared ? this.own?.store : undefined;
  }

  /** Why this coordinator can't tell its store from a copy. It then neither stores values nor declares them lost. */
  get probeFailure(): string | undefined {
    return this.modules.probe.failure;
  }

  /** Why this coordinator can't use the cluster's store. Undefined if it can, or if that is not known yet. */
  get problem(): string | undefined {
    const { own, finding, stateMarker } = this;
    if (own === undefined) return stateMarker === undefined ? undefined : LACKS_OPTION;
    if (this.isCheckSlow) return `${own.location}: no answer within ${SLOW_CHECK_MS / 1_000} s`;
    if (finding?.failure !== undefined) return `${own.location}: ${finding.failure}`;
    if (stateMarker === undefined) {
      if (!this.isOlderThan(this.unagreedSinceMs, AGREEMENT_MS)) return undefined;
      return `no majority of the coordinators sees the same store as ${own.location}: give all of them the same --value-store`;
    }
    if (finding?.wanted !== stateMarker) return undefined;
    if (finding.markers.includes(stateMarker)) {
      if (this.modules.probe.isShared !== false) return undefined;
      return `${own.location} is a copy of the cluster's store, because the other coordinators don't see what is written to it: give all of them the same --value-store`;
    }
    return `${own.location} is not the cluster's store, because it lacks the object markers/${stateMarker}: check --value-store, and that a directory is mounted`;
  }

  /** What this coordinator tells the others. Undefined without `--value-store`. */
  report(): ValueStoreReport | undefined {
    const { own } = this;
    if (own === undefined) return undefined;
    const problem = this.problem ?? this.failureIn(own.location) ?? '';
    return { location: own.location, markers: [...this.markers], problem };
  }

  checkSoon(): void {
    this.nextCheckAtMs = 0;
  }

  /** Records how a write has ended. A check only reads, so it doesn't notice a store that is full or read-only. */
  noteWrite(failure: string | undefined): void {
    this.failedWrite = failure === undefined ? undefined : { cause: failure, atMs: this.modules.clock.monotonicMs() };
  }

  /** Records that an object could not be read, for example because of its permissions or a bad disk block. */
  noteFailedRead(cause: string): void {
    this.failedRead = { cause, atMs: this.modules.clock.monotonicMs() };
  }

  /** Records how the removal of unused values has ended. The budget doesn't count the objects that were left. */
  noteRemoval(failure: string | undefined): void {
    this.failedRemoval = failure;
  }

  /** Describes a failure that the checks of the marker don't notice. */
  private failureIn(location: string): string | undefined {
    const { failedWrite, failedRead, failedRemoval } = this;
    const isRecent = ({ atMs }: Failure): boolean => !this.isOlderThan(atMs, FAILURE_REPORT_MS);
    if (this.probeFailure !== undefined) return `${location} can only be read: ${this.probeFailure}`;
    if (failedWrite && isRecent(failedWrite)) return `the last write to ${location} failed: ${failedWrite.cause}`;
    if (failedRead && isRecent(failedRead)) return `a value could not be read from ${location}: ${failedRead.cause}`;
    return failedRemoval && `unused values could not be removed from ${location}: ${failedRemoval}`;
  }

  private get stateMarker(): string | undefined {
    return this.modules.view.values.store()?.marker;
  }

  private get markers(): readonly string[] {
    return this.isCheckSlow ? [] : (this.finding?.markers ?? []);
  }

  private get isCheckSlow(): boolean {
    return this.isOlderThan(this.checkBeganAtMs, SLOW_CHECK_MS);
  }

  private isOlderThan(sinceMs: number | undefined, ageMs: number): boolean {
    return sinceMs !== undefined && this.modules.clock.monotonicMs() - sinceMs > ageMs;
  }

  private tick(): void {
    const { clock, component } = this.modules;
    this.logChange();
    if (this.own === undefined || this.checkBeganAtMs !== undefined) return;
    if (this.stateMarker === this.checkedMarker && clock.monotonicMs() < this.nextCheckAtMs) return;
    this.checkedMarker = this.stateMarker;
    this.checkBeganAtMs = clock.monotonicMs();
    this.nextCheckAtMs = this.checkBeganAtMs + CHECK_INTERVAL_MS;
    this.check(this.own.store)
      .catch((error: unknown) => component.fail(error))
      .finally(() => (this.checkBeganAtMs = undefined));
  }

  private async check(store: ValueStore): Promise<void> {
    const wanted = this.stateMarker;
    try {
      const markers = wanted !== undefined && (await hasMarker(store, wanted)) ? [wanted] : await this.search(store);
      if (wanted !== undefined && markers.includes(wanted)) await this.modules.probe.refresh(store);
      // The outage that has just ended explains the transfers that failed during it.
      if (this.finding?.failure !== undefined) {
        this.failedWrite = undefined;
        this.failedRead = undefined;
      }
      this.finding = { wanted, markers };
    } catch (error) {
      if (!(error instanceof ValueStoreError)) throw error;
      this.finding = { wanted, markers: [], failure: error.message };
    }
    const awaitsAgreement = wanted === undefined && this.finding.markers.length > 0;
    this.unagreedSinceMs = awaitsAgreement ? (this.unagreedSinceMs ?? this.modules.clock.monotonicMs()) : undefined;
  }

  /** Returns the cluster's markers in the store. Creates one if there is none, unless that could hide lost values. */
  private async search(store: ValueStore): Promise<readonly string[]> {
    const { view, identity } = this.modules;
    // A replica that lags behind may not know yet that the cluster has a store or values.
    const isCurrent = await this.catchUp();
    if (this.stateMarker === undefined) {
      if (!isCurrent) return [];
      await store.create();
    }
    const markers = await listMarkers(store, identity.clusterId);
    if (markers.length > 0 || !isCurrent || view.values.usage().count > 0) return markers;
    await createMarker(store, identity.clusterId);
    return listMarkers(store, identity.clusterId);
  }

  private catchUp(): Promise<boolean> {
    return this.modules.reads.pass(READ_WAIT_MS / 2).then(
      () => true,
      () => false,
    );
  }

  private logChange(): void {
    const { logger } = this.modules;
    const problem = this.problem ?? (this.report()?.problem || undefined);
    if (problem === this.loggedProblem) return;
    this.loggedProblem = problem;
    if (problem === undefined) logger.info({}, 'the value store has no problem any more');
    else logger.warn({ problem }, 'this coordinator has a problem with the value store');
  }
}
