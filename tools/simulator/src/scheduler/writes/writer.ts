import { SynodClient, SynodClientError } from '@synod/client';
import type { JobSpec } from '@synod/client';
import type { SeededRandom } from '@synod/testkit';
import type { WorkloadClients } from '../workload.js';
import { FaultyChannels } from './faulty-channels.js';
import { CALL_LABEL } from './write-checker.js';
import type { Call, WriteChecker } from './write-checker.js';

/** The shorter deadline lets some calls end with an unknown outcome. */
const DEADLINES_MS = [3_000, 9_000];

/** A user with a client of the TypeScript library, whose calls are reported to the checker. */
export class Writer {
  readonly client: SynodClient;
  readonly random: SeededRandom;
  private readonly channels: FaultyChannels;

  constructor(
    clients: WorkloadClients,
    private readonly checker: WriteChecker,
    mishapRate: number,
  ) {
    const { process } = clients.caller;
    const time = {
      monotonicMs: () => process.clock.monotonicMs(),
      wallMs: () => process.clock.wallMs(),
      after: process.after.bind(process),
      every: process.every.bind(process),
    };
    this.random = clients.random;
    this.channels = new FaultyChannels(clients, checker, mishapRate);
    const options = { addresses: clients.coordinators, token: '', deadlineMs: this.random.pick(DEADLINES_MS) };
    this.client = new SynodClient(options, { time, channels: this.channels as never });
  }

  /**
   * Makes one call, and returns undefined if it fails. Calls must not overlap. `hasEffect` says whether a result reports
   * a change, for the calls that can succeed without a command.
   */
  async write<Result>(
    send: (client: SynodClient) => Promise<Result>,
    hasEffect: (result: Result) => boolean = () => true,
  ): Promise<Result | undefined> {
    const call = this.checker.newCall();
    this.channels.call = call;
    try {
      const result = await send(this.client);
      this.checker.succeeded(call, { hasEffect: hasEffect(result) });
      return result;
    } catch (error) {
      return this.failed(call, error);
    } finally {
      this.channels.call = undefined;
    }
  }

  /** Submits jobs in one call, and returns their ids, or none if it fails. Such calls may overlap with each other. */
  async submit(
    specs: readonly JobSpec[],
    send: (specs: readonly JobSpec[]) => Promise<readonly string[]> = (jobs) => this.client.submitMany(jobs),
  ): Promise<readonly string[]> {
    const call = this.checker.newCall();
    try {
      const jobIds = await send(specs.map((spec) => ({ ...spec, labels: { [CALL_LABEL]: String(call.number) } })));
      this.checker.succeeded(call, { hasEffect: true, jobIds });
      return jobIds;
    } catch (error) {
      return this.failed(call, error) ?? [];
    }
  }

  private failed(call: Call, error: unknown): undefined {
    if (!(error instanceof SynodClientError)) throw error;
    this.checker.failed(call, error);
    return undefined;
  }
}
