import { SynodClient, type LimitKeyFunction, type SynodClientOptions } from '../index.js';
import { DEFAULT_PREFIX, queueNameOf } from './names.js';
import type { RedisLocation } from './redis/locations.js';
import { databaseToCheck } from './redis/separation.js';
import type { Scope } from './scope.js';
import { ActiveJobs } from './worker/active-job.js';

export interface ConnectionOptions extends SynodClientOptions {
  readonly workerToken?: string | undefined;
  readonly workerIdentityTokenFile?: string | undefined;
  readonly prefetch?: boolean | undefined;
  readonly prefix?: string | undefined;
  readonly sharedQueues?: boolean | undefined;
  readonly limitKey?: LimitKeyFunction | undefined;
}

/** What the backends of one `useSynod` call share. The client is closed together with the last of them. */
export class Connection {
  readonly activeJobs = new ActiveJobs();
  private client: SynodClient | undefined;
  private users = 0;

  constructor(readonly options: ConnectionOptions) {}

  acquire(): SynodClient {
    this.client ??= new SynodClient(clientOptionsOf(this.options), { isAdapter: true });
    this.users += 1;
    return this.client;
  }

  /** Describes the queue that BullMQ knows by this name, prefix and Redis. A `FlowProducer` has the empty name. */
  scopeOf(client: SynodClient, name: string, prefix: string, location: RedisLocation | undefined): Scope {
    const { prefix: namespace, sharedQueues, limitKey, inheritLimitKey } = this.options;
    // A queue without any prefix is accepted only with database 0, but the jobs of a flow can have any prefix.
    const skipsDatabase = sharedQueues || (name && prefix === DEFAULT_PREFIX && namespace === undefined);
    return {
      client,
      queue: queueNameOf(name, prefix, namespace),
      namespace,
      db: skipsDatabase ? undefined : databaseToCheck(location, prefix),
      activeJobs: this.activeJobs,
      limitKey,
      inheritLimitKey,
    };
  }

  release(): void {
    this.users -= 1;
    if (this.users > 0) return;
    this.client?.close();
    this.client = undefined;
  }
}

/** Leaves out the backend's own options. The client refuses any other option that it doesn't know. */
function clientOptionsOf(options: ConnectionOptions): SynodClientOptions {
  const {
    workerToken: _workerToken,
    workerIdentityTokenFile: _workerIdentityTokenFile,
    prefetch: _prefetch,
    prefix: _prefix,
    sharedQueues: _sharedQueues,
    limitKey: _limitKey,
    ...clientOptions
  } = options;
  return clientOptions;
}
