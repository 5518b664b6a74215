import { connect, heartbeatPaceMs, workerLeaseMs } from '@synod/rpc';
import { services } from '@synod/wire';
import type { AgentServiceClient, WireAttemptRefInput, WireHeartbeatResponse, WireSessionResponse } from '@synod/wire';

export interface ThinAgentOptions {
  /**
   * The coordinators' addresses. The agent's `number` selects the address to try first, which spreads the agents over
   * the coordinators. Whenever its session breaks, the agent moves on to the next address.
   */
  readonly addresses: readonly string[];
  readonly number: number;
  readonly workerId: string;
  readonly capacity: number;
  /** The `lostAfterMs` of the jobs that this agent is assigned. */
  readonly lostAfterMs: number;
}

export const HEARTBEAT_INTERVAL_MS = 1_000;

/** The average delay before a broken session is reopened. */
const REOPEN_MS = 500;
/** How long the agent waits for a coordinator's welcome before it tries the next one. */
const WELCOME_TIMEOUT_MS = 5_000;

/**
 * A minimal simulated worker agent for benchmarks. Like a real agent, it keeps a session and sends heartbeats on
 * separate connections. It accepts attempts, but never runs or finishes them, so one process can simulate a thousand
 * agents.
 */
export class ThinAgent {
  /** Why the agent's session last broke. The caller clears it after reading it. */
  brokenBy = '';
  private readonly incarnation = Date.now();
  private readonly held = new Map<string, WireAttemptRefInput>();
  private index: number;
  private session: AgentServiceClient | undefined;
  private heartbeats: AgentServiceClient | undefined;
  private heartbeatStream: ReturnType<AgentServiceClient['heartbeat']> | undefined;
  private sequence = 0;
  private sentAtMs = 0;
  private isAnswered = false;
  private wantedMs = 0;
  private welcomed: () => void = () => undefined;

  constructor(private readonly options: ThinAgentOptions) {
    this.index = options.number;
  }

  get workerId(): string {
    return this.options.workerId;
  }

  /** Opens a session and resolves when a coordinator has welcomed the agent. */
  start(): Promise<void> {
    return new Promise((resolve) => {
      this.welcomed = resolve;
      this.open();
    });
  }

  /**
   * Sends a heartbeat if one is due, by the same rule as a real worker agent. Call it once every {@link
   * HEARTBEAT_INTERVAL_MS}.
   */
  tick(): void {
    const shortestLeaseMs = this.held.size === 0 ? Infinity : workerLeaseMs(this.options.lostAfterMs);
    const paceMs = heartbeatPaceMs({ intervalMs: HEARTBEAT_INTERVAL_MS, wantedMs: this.wantedMs, shortestLeaseMs });
    const sinceSentMs = performance.now() - this.sentAtMs;
    if (!this.isAnswered || sinceSentMs + HEARTBEAT_INTERVAL_MS / 2 >= paceMs) this.beat();
  }

  private beat(): void {
    const { workerId } = this.options;
    this.sequence += 1;
    this.sentAtMs = performance.now();
    this.isAnswered = false;
    this.heartbeatStream?.write({ workerId, incarnation: this.incarnation, sequence: this.sequence });
  }

  private open(): void {
    const { addresses, workerId, capacity } = this.options;
    const address = addresses[this.index % addresses.length] ?? '';
    this.index += 1;
    this.close();
    const session = connect(services.AgentService, address, { insecure: false }, { ownConnection: true });
    const apart = { ownConnection: true, keepalive: false };
    const heartbeats = connect(services.AgentService, address, { insecure: false }, apart);
    this.session = session;
    this.heartbeats = heartbeats;
    const stream = session.session();
    const timer = setTimeout(() => stream.cancel(), WELCOME_TIMEOUT_MS);
    let opened = false;
    stream.on('error', () => undefined);
    stream.on('data', (response: WireSessionResponse) => {
      this.take(response);
      if (!response.welcome) return;
      clearTimeout(timer);
      opened = true;
      this.beatOn(heartbeats);
      this.welcomed();
    });
    stream.on('status', ({ code, details }) => {
      clearTimeout(timer);
      if (this.session !== session) return;
      if (opened) this.brokenBy = `${String(code)} ${details}`;
      setTimeout(() => this.open(), REOPEN_MS * (0.5 + Math.random()));
    });
    const abilities = { runsExec: false, handlers: ['hold'], labels: {}, version: 'bench', host: 'bench' };
    const held = [...this.held.values()];
    stream.write({ hello: { workerId, incarnation: this.incarnation, capacity, held, ...abilities } });
  }

  private beatOn(heartbeats: AgentServiceClient): void {
    const stream = heartbeats.heartbeat();
    stream.on('error', () => undefined);
    stream.on('data', ({ wantedIntervalMs }: WireHeartbeatResponse) => {
      this.isAnswered = true;
      this.wantedMs = wantedIntervalMs;
    });
    this.heartbeatStream = stream;
    this.beat();
  }

  private take({ assignments, cancellations, welcome }: WireSessionResponse): void {
    for (const { jobId, attempt, fencingToken } of assignments?.assignments ?? []) {
      this.held.set(jobId, { jobId, attempt, fencingToken });
    }
    const gone = [...(cancellations?.attempts ?? []), ...(welcome?.outdated ?? [])];
    for (const { jobId } of gone) this.held.delete(jobId);
  }

  private close(): void {
    this.session?.close();
    this.heartbeats?.close();
    this.heartbeatStream = undefined;
  }
}
