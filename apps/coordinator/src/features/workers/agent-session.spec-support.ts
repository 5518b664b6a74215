import type { Command, CommandReply, JobId } from '@synod/jobs';
import type { WireReports, WireSessionRequest, WireSessionResponseInput } from '@synod/wire';
import { aComponent, codeOf, quiet, settled, TestState, watched } from '../../testing/basics.spec-support.js';
import { AgentSession } from './agent-session.js';
import type { AgentSessionModules } from './agent-session.js';
import { AgentSessions } from './agent-sessions.js';

/** A fake session stream that records what the worker would receive. */
export class TestStream {
  readonly written: WireSessionResponseInput[] = [];
  unsent = 0;
  ended = false;
  failure: string | undefined;

  write(response: WireSessionResponseInput): boolean {
    this.written.push(response);
    return true;
  }

  end(): void {
    this.ended = true;
  }

  fail(error: unknown): void {
    this.failure = codeOf(error);
  }

  get kinds(): string[] {
    return this.written.flatMap((response) => Object.keys(response));
  }

  get assigned(): string[] {
    return this.written.flatMap((response) => response.assignments?.assignments?.map(({ jobId }) => jobId ?? '') ?? []);
  }

  get cancelled(): string[] {
    return this.written.flatMap((response) => response.cancellations?.attempts?.map(({ jobId }) => jobId ?? '') ?? []);
  }

  get evicted(): string[] {
    return this.written.flatMap((response) => response.evictions?.attempts?.map(({ jobId }) => jobId ?? '') ?? []);
  }

  get acknowledged(): string[] {
    return this.written.flatMap((response) => response.reportsAcknowledged?.sequences?.map(String) ?? []);
  }
}

/**
 * Test double for a coordinator: real worker sessions and a real state machine, but no Paxos. Commands that the
 * sessions propose wait until the test applies them.
 */
export class TestCoordinator {
  readonly state = new TestState('c1');
  readonly proposed: { command: Command; resolve: (reply: CommandReply) => void; reject: (error: Error) => void }[] =
    [];
  readonly disconnected: string[] = [];
  readonly sessions = new AgentSessions({
    coordinatorId: 'c1',
    view: this.state.machine,
    disconnected: (workerId, incarnation) => this.disconnected.push(`${workerId}.${String(incarnation)}`),
  });

  readonly component = aComponent();

  /** Runs when a session waits for this replica to catch up. Tests use it to apply the missing entries. */
  catchUp: () => void = () => undefined;

  session(stream: TestStream, more: Partial<AgentSessionModules> = {}): AgentSession {
    return new AgentSession(stream, {
      coordinatorId: 'c1',
      clusterId: 'k1',
      base: 0,
      view: this.state.machine,
      logger: quiet,
      component: this.component,
      propose: (command) => new Promise((resolve, reject) => this.proposed.push({ command, resolve, reject })),
      readPoint: async () => this.catchUp(),
      foundOutdated: (_workerId, found) => this.sessions.noteOutdated(found),
      opened: (session) => {
        this.sessions.opened(session);
      },
      outputCopier: () => this.sessions.outputCopier,
      ...more,
    });
  }

  /** Applies the oldest proposal as its own log entry and notifies the sessions. */
  async applyNext(): Promise<void> {
    this.applySoon();
    await settled();
  }

  applySoon(): void {
    const next = this.proposed.shift();
    if (next === undefined) throw new Error('nothing was proposed');
    const applied = this.state.apply(next.command);
    // Keep the next two statements in this order, with no `await` between them. That way the worker sessions are told
    // of the applied log entry before any code that awaits the command's reply resumes.
    next.resolve(applied.replies[0] as CommandReply);
    this.sessions.applied(applied);
  }

  apply(...commands: Command[]): void {
    this.sessions.applied(this.state.apply(...commands));
  }

  assign(jobId: JobId, workerId = 'w1'): void {
    this.apply({ type: 'assignJobs', assignments: [this.state.assignment(jobId, workerId)] });
  }

  async open(workerId = 'w1', incarnation = 1): Promise<{ stream: TestStream; session: AgentSession }> {
    const stream = new TestStream();
    const session = this.session(stream);
    watched(session.receive(hello(workerId, incarnation)));
    await this.applyNext();
    return { stream, session };
  }
}

export const nothing = { hello: null, reports: null, goodbye: null };

export function hello(workerId = 'w1', incarnation = 1, held: object[] = []): WireSessionRequest {
  const labels = {};
  const facts = { capacity: 100, runsExec: true, handlers: ['noop'], version: '', host: '', stoppedHandlers: [] };
  return {
    ...nothing,
    hello: { workerId, incarnation: String(incarnation), labels, held, ...facts },
  } as unknown as WireSessionRequest;
}

export const goodbye = { ...nothing, goodbye: {} } as unknown as WireSessionRequest;

export function reports(sequence: number, of: readonly object[]): WireSessionRequest {
  return { ...nothing, reports: { sequence: String(sequence), reports: of } as unknown as WireReports };
}

/** Builds a wire report saying that the job's current attempt succeeded. */
export function endOf(state: TestState, jobId: JobId, changes: object = {}): object {
  const { attempt, fencingToken } = state.refOf(jobId);
  const token = (BigInt(fencingToken.generation) << 48n) + BigInt(fencingToken.counter);
  const bytes = Buffer.alloc(0);
  const end = {
    outcome: 'ATTEMPT_STATE_SUCCEEDED',
    exitCode: 0,
    signal: '',
    message: '',
    errorType: '',
    result: bytes,
    stdoutTail: bytes,
    stderrTail: bytes,
    outputs: [],
    ...changes,
  };
  return { jobId, attempt, fencingToken: String(token), startedAtMs: '1', finishedAtMs: '2', end };
}
