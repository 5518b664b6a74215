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

/** Connections to the coordinators, opened on first use; calls go to one of them until it fails. */
export class Channels {
  private readonly coordinators = new Map<string, Coordinator>();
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
    if (this.closed) throw clientError('closed', 'this client was closed: make a new one');
    this.turn ??= { ...this.coordinatorAt(this.order[this.index % this.order.length] ?? '') };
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

  private coordinatorAt(address: string): Coordinator {
    let coordinator = this.coordinators.get(address);
    if (coordinator === undefined) {
      coordinator = this.open(address);
      this.coordinators.set(address, coordinator);
    }
    return coordinator;
  }

  private open(address: string): Coordinator {
    const security = { insecure: false, ...this.security };
    try {
      return {
        address,
        access: connect(services.AccessService, address, security),
        jobs: connect(services.JobService, address, security),
        notifications: connect(services.NotificationService, address, security),
        queues: connect(services.QueueService, address, security),
        workers: connect(services.WorkerService, address, security),
        cluster: connect(services.ClusterService, address, security),
        placement: connect(services.PlacementService, address, security),
        schedules: connect(services.ScheduleService, address, security),
      };
    } catch (error) {
      throw toClientError(error);
    }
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
    for (const { address: _, ...clients } of this.coordinators.values())
      for (const client of Object.values(clients)) client.close();
    this.coordinators.clear();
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
