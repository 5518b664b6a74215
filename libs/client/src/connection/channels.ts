import {
  callOnOwnConnection,
  ConcurrencyLimiter,
  connect,
  invitesCallers,
  LeaderSeeker,
  TransferConnections,
  type RpcSecurity,
} from '@synod/rpc';
import {
  services,
  type AccessServiceClient,
  type BundleServiceClient,
  type ClusterServiceClient,
  type DefinitionServiceClient,
  type JobServiceClient,
  type LimitServiceClient,
  type NotificationServiceClient,
  type PlacementServiceClient,
  type QueueServiceClient,
  type ScheduleServiceClient,
  type SecretServiceClient,
  type SsoServiceClient,
  type ValueServiceClient,
  type WireGetJobLogsRequestInput,
  type WireLeaderHint,
  type WireMakeBackupRequestInput,
  type WorkerServiceClient,
} from '@synod/wire';
import { abortedError, clientError } from '../errors.js';
import { toClientError } from './faults.js';

/** The most uploads and downloads of payloads and results at a time. Each takes a connection. */
const MAX_TRANSFERS = 8;

/** TLS settings for all connections. Without TLS, only loopback addresses are allowed unless `insecure` is set. */
export interface ClientSecurity {
  readonly tlsCertFile?: string;
  readonly tlsKeyFile?: string;
  readonly tlsCaFile?: string;
  readonly insecure?: boolean;
  /**
   * The path of the file with the cluster key, a secret that the cluster's processes share. Workers need the file if
   * the cluster uses such a key.
   */
  readonly clusterKeyFile?: string;
}

/** The gRPC service clients for one coordinator. */
export interface Coordinator {
  readonly address: string;
  readonly access: AccessServiceClient;
  readonly bundles: BundleServiceClient;
  readonly definitions: DefinitionServiceClient;
  readonly jobs: JobServiceClient;
  /** The job service on a connection that doesn't keep the process alive, for a stream that stays open. */
  readonly backgroundJobs: JobServiceClient;
  readonly limits: LimitServiceClient;
  readonly notifications: NotificationServiceClient;
  readonly queues: QueueServiceClient;
  readonly workers: WorkerServiceClient;
  readonly cluster: ClusterServiceClient;
  readonly placement: PlacementServiceClient;
  readonly schedules: ScheduleServiceClient;
  readonly secrets: SecretServiceClient;
  readonly sso: SsoServiceClient;
  /** The value service on the shared connection. Transfers use {@link Channels.startTransfer} instead. */
  readonly values: ValueServiceClient;
}

/** One try to upload or download a value, on a connection of its own. */
export interface Transfer {
  readonly coordinator: Coordinator;
  readonly client: ValueServiceClient;
  /** Aborts with the caller's signal, and when the client is closed. */
  readonly signal: AbortSignal;
  readonly end: (isComplete: boolean) => void;
}

type ServiceName = keyof typeof services;
type AnyService = Parameters<typeof connect>[0];
type ClientOf<Name extends ServiceName> = InstanceType<(typeof services)[Name]>;

/**
 * Lazily opened connections to the coordinators. All calls go to the same coordinator, until it fails or its hint leads
 * to another.
 */
export class Channels {
  /** The open gRPC clients, keyed by service name and address. */
  private readonly clients = new Map<string, InstanceType<AnyService>>();
  /** The coordinators' addresses, shuffled so that clients don't all fail over to the same coordinator. */
  private readonly order: readonly string[];
  private index = 0;
  /**
   * The coordinator that calls currently go to. Each failover stores a new object here. By comparing objects,
   * `moveOnFrom` can tell whether a failover has happened since a call began.
   */
  private turn: Coordinator | undefined;
  private closed = false;
  private readonly transferConnections: TransferConnections;
  private readonly transfers = new Set<AbortController>();
  private readonly transferTurns = new ConcurrencyLimiter(MAX_TRANSFERS);
  private readonly leaderSeeker = new LeaderSeeker((address) =>
    invitesCallers(address, { insecure: false, ...this.security }),
  );

  constructor(
    readonly addresses: readonly string[],
    private readonly security: Partial<RpcSecurity>,
  ) {
    if (addresses.length === 0)
      throw clientError('invalidArgument', 'give the address of one coordinator at least, such as 127.0.0.1:7401');
    this.order = shuffled(addresses);
    this.transferConnections = new TransferConnections({ insecure: false, ...security });
  }

  current(): Coordinator {
    this.checkOpen();
    this.turn ??= this.coordinatorAt(this.order[this.index % this.order.length] ?? '');
    return this.turn;
  }

  /**
   * Streams a job's output on a separate connection, so that a stalled reader can't block this client's other calls.
   */
  jobLogs({ address }: Coordinator, request: WireGetJobLogsRequestInput): ReturnType<JobServiceClient['getJobLogs']> {
    const security = { insecure: false, ...this.security };
    return callOnOwnConnection(services.JobService, address, security, (jobs) => jobs.getJobLogs(request));
  }

  makeBackup(
    { address }: Coordinator,
    request: WireMakeBackupRequestInput,
  ): ReturnType<ClusterServiceClient['makeBackup']> {
    const security = { insecure: false, ...this.security };
    return callOnOwnConnection(services.ClusterService, address, security, (cluster) => cluster.makeBackup(request));
  }

  /** Like {@link startTransfer}, but first waits until fewer than `MAX_TRANSFERS` such transfers are under way. */
  async startTransferInTurn(signal: AbortSignal | undefined): Promise<Transfer> {
    const leave = signal?.aborted ? undefined : await this.transferTurns.enter({ signal });
    if (leave === undefined) throw abortedError(signal);
    try {
      return this.startTransfer(signal, leave);
    } catch (error) {
      leave();
      throw error;
    }
  }

  /** Starts a transfer with the current coordinator. */
  startTransfer(signal: AbortSignal | undefined, onEnd?: () => void): Transfer {
    const coordinator = this.current();
    const connection = this.transferConnections.take(coordinator.address);
    const controller = new AbortController();
    const abort = () => controller.abort();
    if (signal?.aborted) abort();
    signal?.addEventListener('abort', abort);
    this.transfers.add(controller);
    return {
      coordinator,
      client: connection.client,
      signal: controller.signal,
      end: (isComplete) => {
        signal?.removeEventListener('abort', abort);
        this.transfers.delete(controller);
        connection.release(isComplete);
        onEnd?.();
      },
    };
  }

  /**
   * Creates the gRPC clients for one coordinator. The job service's client is created at once, so that invalid settings
   * fail early. The others are created on first use.
   */
  private coordinatorAt(address: string): Coordinator {
    const clientOf = <Name extends ServiceName>(name: Name, inBackground = false) =>
      this.clientOf(name, address, inBackground);
    return {
      address,
      jobs: clientOf('JobService'),
      get access() {
        return clientOf('AccessService');
      },
      get backgroundJobs() {
        return clientOf('JobService', true);
      },
      get bundles() {
        return clientOf('BundleService');
      },
      get definitions() {
        return clientOf('DefinitionService');
      },
      get limits() {
        return clientOf('LimitService');
      },
      get notifications() {
        return clientOf('NotificationService');
      },
      get queues() {
        return clientOf('QueueService');
      },
      get workers() {
        return clientOf('WorkerService');
      },
      get cluster() {
        return clientOf('ClusterService');
      },
      get placement() {
        return clientOf('PlacementService');
      },
      get schedules() {
        return clientOf('ScheduleService');
      },
      get secrets() {
        return clientOf('SecretService');
      },
      get sso() {
        return clientOf('SsoService');
      },
      get values() {
        return clientOf('ValueService');
      },
    };
  }

  private clientOf<Name extends ServiceName>(name: Name, address: string, inBackground: boolean): ClientOf<Name> {
    this.checkOpen();
    const key = `${name} ${address} ${inBackground}`;
    try {
      const service: AnyService = services[name];
      if (!this.clients.has(key))
        this.clients.set(key, connect(service, address, { insecure: false, ...this.security }, { inBackground }));
    } catch (error) {
      throw toClientError(error);
    }
    return this.clients.get(key) as ClientOf<Name>;
  }

  private checkOpen(): void {
    if (this.closed) throw clientError('closed', 'this client was closed: make a new one');
  }

  /**
   * Switches to the next coordinator after a call to the coordinator `failed` has failed. Does nothing if the client
   * has already switched since that call began. Many calls that fail together thus cause only one switch.
   */
  moveOnFrom(failed: Coordinator): void {
    if (this.turn !== failed) return;
    this.turn = undefined;
    this.index += 1;
  }

  /** Moves to the leader, or back from it, after a hint of the coordinator at the address `from`. Never rejects. */
  async followHint(hint: WireLeaderHint, from: string): Promise<void> {
    const { turn } = this;
    if (turn?.address !== from || this.closed) return;
    const better = await this.leaderSeeker.follow(hint, from, this.order);
    if (better === undefined || this.turn !== turn) return;
    this.turn = undefined;
    this.index = this.order.indexOf(better);
  }

  close(): void {
    this.closed = true;
    for (const client of this.clients.values()) client.close();
    this.clients.clear();
    for (const transfer of this.transfers) transfer.abort();
    this.transferConnections.close();
  }
}

function shuffled(addresses: readonly string[]): string[] {
  const order = [...addresses];
  for (let index = order.length - 1; index > 0; index -= 1) {
    const other = Math.floor(Math.random() * (index + 1));
    [order[index], order[other]] = [order[other] ?? '', order[index] ?? ''];
  }
  return order;
}
