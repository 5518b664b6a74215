import type { Logger, Timers } from '@synod/base';
import type { Containment } from '../shared/resources/cgroups.js';
import { dataDirectory } from '../shared/storage/data-directory.js';
import {
  GUARD_PROTOCOL_VERSION,
  type AttemptEnding,
  type GuardMessage,
  type StartOrder,
  type StopOrder,
} from '../shared/protocol/guard-protocol.js';
import { Guard, type AgentLink, type FinalReport } from './guard.js';

const log: Logger = { debug: noop, info: noop, warn: noop, error: noop, child: () => log };

function noop(): void {}

/** Lets all pending promise callbacks run. */
export const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

export const order: StartOrder = {
  key: 'job.1',
  jobId: 'job',
  attempt: 1,
  fencingToken: '1',
  workerId: 'w1',
  leaseMs: 2_300,
  command: 'work',
  args: [],
  env: {},
  cwd: '',
  stdin: '',
  user: '',
  timeoutMs: 0,
  killGraceMs: 0,
};

/**
 * A test setup for the guard (the process that runs the jobs), with a fake host and a manual clock. A test simulates a
 * frozen guard by firing the timers late.
 */
export class Bench {
  nowMs = 10_000;
  launched = 0;
  private alive = true;
  /** For each delay, the callback of the last timer that was set with it. Timers fire only if a test calls them. */
  readonly lastTimers = new Map<number, () => void>();
  readonly signals: string[] = [];
  readonly messages: GuardMessage[] = [];
  readonly finalReports: FinalReport[] = [];
  readonly guard: Guard;
  /** Makes the command exit by itself. */
  exit: (code: number | null, signal: NodeJS.Signals | null) => void = noop;
  private readonly link: AgentLink = { send: (message) => void this.messages.push(message), close: noop };

  constructor(data = '/nowhere', contained?: Containment) {
    const timers: Timers = {
      after: (delayMs, callback) => {
        this.lastTimers.set(delayMs, callback);
        return noop;
      },
      every: () => noop,
    };
    this.guard = new Guard(
      { directory: dataDirectory(data), orphanGraceMs: 2_000 },
      {
        clock: { monotonicMs: () => this.nowMs, wallMs: () => this.nowMs },
        timers,
        log,
        exit: noop,
        report: async (report) => void this.finalReports.push(report),
        host: {
          launch: () => {
            this.launched += 1;
            const once = (_event: 'exit', listener: typeof this.exit) => (this.exit = listener);
            return Promise.resolve({ kind: 'launched', pid: 1, contained, child: { once } });
          },
          identity: () => 'boot/1',
          signals: {
            signal: (_group, signal) => {
              if (signal === 0) return false;
              this.signals.push(signal);
              this.alive = false;
              if (signal === 'SIGKILL') this.exit(null, signal);
              return true;
            },
            familyOf: () => (this.alive ? [{ pid: 1, group: 1, startTicks: '' }] : []),
            sessionOf: () => [],
          },
          keepOutput: () => [],
          writeFile: noop,
        },
      },
    );
    const worker = { labels: {}, capacity: 1, version: '', host: '' };
    const target = { addresses: [], security: {}, worker };
    const hello = { version: GUARD_PROTOCOL_VERSION, workerId: 'w1', incarnation: 1, target };
    this.guard.receive(this.link, { type: 'hello', ...hello });
  }

  async start(heardAtMs: number, rest: Partial<StartOrder> = {}): Promise<void> {
    this.guard.receive(this.link, { type: 'start', order: { ...order, ...rest }, heardAtMs });
    await settled();
  }

  async heard(heardAtMs: number): Promise<void> {
    this.guard.receive(this.link, { type: 'heard', heardAtMs });
    await settled();
  }

  /** Disconnects the agent, and lets the grace period for its return pass. */
  async loseAgent(): Promise<void> {
    this.guard.disconnected(this.link);
    this.lastTimers.get(this.guard.options.orphanGraceMs)?.();
    await settled();
  }

  stop(stop: StopOrder): void {
    this.guard.receive(this.link, { type: 'stop', key: order.key, stop });
  }

  get ending(): AttemptEnding | undefined {
    return this.messages.flatMap((it) => (it.type === 'ended' ? [it.ending] : []))[0];
  }
}
