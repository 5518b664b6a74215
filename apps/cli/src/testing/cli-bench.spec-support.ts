import { runCli } from '../bootstrap.js';
import { FakeCluster } from './fake-cluster.spec-support.js';
import { FakeIo } from './fake-io.spec-support.js';

/** Runs the CLI inside the test process, against a fake in-memory coordinator. */
export class CliBench {
  cluster = new FakeCluster();
  io = new FakeIo();

  readonly run = (...argv: string[]): Promise<number> => runCli(argv, this.io);

  async start(): Promise<void> {
    this.cluster = await new FakeCluster().start();
    this.freshIo();
  }

  /** Discards the captured output, and adds `env` to the environment. */
  freshIo(env: Record<string, string> = {}): FakeIo {
    this.io = new FakeIo({ SYNOD_ADDRESS: this.cluster.address, ...env });
    return this.io;
  }

  /** Parses the captured stdout as JSON. */
  printed(): unknown {
    return JSON.parse(this.io.stdout.text);
  }
}

/** Gives each test in the file a fresh fake coordinator and fresh captured output. */
export function useCli(): CliBench {
  const bench = new CliBench();
  beforeEach(() => bench.start());
  afterEach(() => bench.cluster.stop());
  return bench;
}
