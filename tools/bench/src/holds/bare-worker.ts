import { CAPACITY_MAX } from '@synod/wire';
import type { WireAttemptRefInput, WireHelloInput } from '@synod/wire';
import type { Api, Call } from './api.js';

const HEARTBEAT_INTERVAL_MS = 1_000;

/** A worker that only speaks the protocol and runs nothing. Its handler and its label `name` are both its id. */
export class BareWorker {
  readonly incarnation = Date.now();
  readonly session: Call<'Session'>;
  readonly heartbeats: Call<'Heartbeat'>;
  private timer: NodeJS.Timeout | undefined;

  private constructor(
    api: Api,
    readonly workerId: string,
  ) {
    this.session = api.open('Session');
    this.heartbeats = api.open('Heartbeat');
  }

  static async connect(api: Api, workerId: string, abilities: WireHelloInput = {}): Promise<BareWorker> {
    const worker = new BareWorker(api, workerId);
    const { incarnation, session, heartbeats } = worker;
    session.send({
      hello: {
        workerId,
        incarnation,
        capacity: CAPACITY_MAX,
        labels: { name: workerId },
        handlers: [workerId],
        features: ['files', 'values'],
        ...abilities,
      },
    });
    const { welcome } = await session.readUntil();
    let sequence = 0;
    const beat = () => heartbeats.send({ workerId, incarnation, clusterId: welcome?.clusterId, sequence: ++sequence });
    beat();
    worker.timer = setInterval(beat, HEARTBEAT_INTERVAL_MS).unref();
    return worker;
  }

  /** Waits until `count` more attempts are assigned to this worker. */
  async take(count: number): Promise<WireAttemptRefInput[]> {
    const attempts: WireAttemptRefInput[] = [];
    await this.session.readUntil(({ assignments }) => {
      for (const { jobId, attempt, fencingToken } of assignments?.assignments ?? [])
        attempts.push({ jobId, attempt, fencingToken });
      return attempts.length >= count;
    });
    return attempts;
  }

  /** Reports in one message that the attempts have succeeded. */
  async finish(attempts: readonly WireAttemptRefInput[]): Promise<void> {
    const outcome = {
      startedAtMs: Date.now(),
      finishedAtMs: Date.now(),
      end: { outcome: 'ATTEMPT_STATE_SUCCEEDED' },
    } as const;
    this.session.send({ reports: { sequence: 1, reports: attempts.map((attempt) => ({ ...attempt, ...outcome })) } });
    await this.session.readUntil(({ message }) => message === 'reportsAcknowledged');
  }

  async stop(): Promise<void> {
    clearInterval(this.timer);
    this.heartbeats.cancel();
    this.session.send({ goodbye: {} });
    this.session.endRequests();
    // The coordinator has already failed the session of a worker that it declared lost.
    await this.session.readAll().catch(() => undefined);
  }
}
