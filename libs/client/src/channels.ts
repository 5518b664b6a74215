import { callOnOwnConnection, connect } from '@synod/rpc';
import {
  services,
  type AccessServiceClient,
  type ClusterServiceClient,
  type JobServiceClient,
  type NotificationServiceClient,
  type PlacementServiceClient,
  type QueueServiceClient,
  type ScheduleServiceClient,
  type WireGetJobLogsRequestInput,
  type WireMakeBackupRequestInput,
  type WorkerServiceClient,
} from '@synod/wire';
import { clientError } from './errors.js';
import { toClientError } from './faults.js';

/** TLS of all connections. Without any of it, only loopback addresses are allowed unless `insecure` is set. */
export interface ClientSecurity {
  readonly tlsCertFile?: string;
  readonly tlsKeyFile?: string;
  readonly tlsCaFile?: string;
  readonly insecure?: boolean;
  /** For workers of a cluster that has a key: the file that holds it. */
  readonly clusterKeyFile?: string;
}

/** The services of one coordinator. */
export interface Coordinator {
  readonly address: string;
  readonly access: AccessServiceClient;
  readonly jobs: JobServiceClient;
  readonly notifications: NotificationServiceClient;
  readonly queues: QueueServiceClient;
  readonly workers: WorkerServiceClient;
  readonly cluster: ClusterServiceClient;
  readonly placement: PlacementServiceClient;
  readonly schedules: ScheduleServiceClient;
}

type ServiceName = keyof typeof services;
type AnyService = Parameters<typeof connect>[0];
type ClientOf<Name extends ServiceName> = InstanceType<(typeof services)[Name]>;

/** Connections to the coordinators, opened on first use; calls go to one of them until it fails. */
export class Channels {
  /** By service and address. */
  private readonly clients = new Map<string, InstanceType<AnyService>>();
  /** The order in which this client tries them: its own, so that the clients of a coordinator that is lost don't all go to the same one. */
  private readonly order: readonly string[];
  private index = 0;
  /** The coordinator whose turn it is: another object at each of its turns. */
  private turn: Coordinator | undefined;
  private closed = false;

  constructor(
    readonly addresses: readonly string[],
    private readonly security: ClientSecurity & { readonly token?: string | undefined },
  ) {
    if (addresses.length === 0)
      throw clientError('invalidArgument', 'give the address of one coordinator at least, such as 127.0.0.1:7401');
    this.order = shuffled(addresses);
  }

  current(): Coordinator {
    this.checkOpen();
    this.turn ??= this.coordinatorAt(this.order[this.index % this.order.length] ?? '');
    return this.turn;
  }

  /** The output of a job, on a connection of its own: a reader that stands still would hold up all other calls of this client. */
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

  /** The client of jobs is made at once, so that wrong settings show here. Each other one is made when it is first used. */
  private coordinatorAt(address: string): Coordinator {
    const clientOf = <Name extends ServiceName>(name: Name) => this.clientOf(name, address);
    return {
      address,
      jobs: clientOf('JobService'),
      get access() {
        return clientOf('AccessService');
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
    };
  }

  private clientOf<Name extends ServiceName>(name: Name, address: string): ClientOf<Name> {
    this.checkOpen();
    const key = `${name} ${address}`;
    try {
      const service: AnyService = services[name];
      if (!this.clients.has(key))
        this.clients.set(key, connect(service, address, { insecure: false, ...this.security }));
    } catch (error) {
      throw toClientError(error);
    }
    return this.clients.get(key) as ClientOf<Name>;
  }

  private checkOpen(): void {
    if (this.closed) throw clientError('closed', 'this client was closed: make a new one');
  }

  /**
   * Takes the next coordinator, unless another call has moved on from this one already. A call that fails late says nothing of a
   * coordinator that has its turn again.
   */
  moveOnFrom(failed: Coordinator): void {
    if (this.turn !== failed) return;
    this.turn = undefined;
    this.index += 1;
  }

  close(): void {
    this.closed = true;
    for (const client of this.clients.values()) client.close();
    this.clients.clear();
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
