import { SynodClient, type LimitKeyFunction, type SynodClientOptions } from '../index.js';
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
