import { basename } from 'node:path';
import { SynodClient, SynodWorker, type Definition } from '@synod/client';
import { readDefinitions } from '../apply/file-definitions.js';
import type { CliSession } from '../session/session.js';
import { DEMO_HANDLERS } from './handlers.js';
import { DEMO_SET, seedDemo } from './seed.js';

const WORKER_ID = 'shop-app';
const WORKER_CAPACITY = 8;

/** Fills a development cluster with the job files in `folder`, and runs their handlers in this process. */
export class Demo {
  private client: SynodClient | undefined;
  private worker: SynodWorker | undefined;
  private stopped = false;

  constructor(
    private readonly session: CliSession,
    readonly folder: string,
  ) {}

  /** Resolves when the first jobs are submitted. */
  async start(addresses: readonly string[]): Promise<void> {
    const { definitions } = await readDefinitions(this.session, [this.folder], { set: DEMO_SET, isBuiltIn: true });
    if (this.stopped) return;
    // The session's client is not used, because a saved login or SYNOD_ADDRESS may point it at another cluster.
    // The empty file name keeps the library from reading SYNOD_TOKEN, so that it uses the local cluster's own token.
    const connection = { addresses, identityTokenFile: '' };
    this.client = new SynodClient({ ...connection, submitter: 'demo' });
    this.worker = new SynodWorker({
      ...connection,
      workerId: WORKER_ID,
      capacity: WORKER_CAPACITY,
      handlers: DEMO_HANDLERS,
      log: false,
    });
    await this.worker.start();
    this.worker.stopped.catch((error: Error) => this.session.note(`worker ${WORKER_ID} has ended: ${error.message}`));
    await seedDemo(
      this.client,
      definitions.map(({ definition }) => withShortFileName(definition)),
    );
  }

  /** Stops the worker. Safe to call before or during `start`. */
  async stop(): Promise<void> {
    this.stopped = true;
    this.client?.close();
    await this.worker?.stop({ graceMs: 0 });
  }
}

/** The console shows a schedule's file beside each run, where the long path into the installed package is noise. */
function withShortFileName(definition: Definition): Definition {
  return definition.file === undefined ? definition : { ...definition, file: `demo/${basename(definition.file)}` };
}
