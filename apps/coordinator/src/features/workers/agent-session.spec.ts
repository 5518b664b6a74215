import { encodeCommand } from '@synod/contracts';
import { MIN_SERVING_LEVEL } from '@synod/jobs';
import type { ActiveAttempt, Command } from '@synod/jobs';
import type { WireSessionRequest } from '@synod/wire';
import { anEnd, aSpec, aWorker, settled, watched } from '../../testing/basics.spec-support.js';
import { assignmentMessages, reportChunks } from './session-messages.js';
import { TestStream, TestCoordinator, nothing, hello, goodbye, reports, endOf } from './agent-session.spec-support.js';

describe('agent session', () => {
  it('the welcome comes first, then the assignments that the worker does not hold, then later ones', async () => {
    const coordinator = new TestCoordinator();
    await coordinator.open();
    const [before = '', after = ''] = coordinator.state.submit(2);
    coordinator.assign(before);
    const { stream } = await coordinator.open();
    coordinator.assign(after);
    expect(stream.kinds).toEqual(['welcome', 'assignments', 'assignments']);
    expect(stream.assigned).toEqual([before, after]);
  });

  it('an assignment that cannot be put into a message is reported, and the worker still gets the others', async () => {
    const coordinator = new TestCoordinator();
    const { stream, session } = await coordinator.open();
    const [bad = '', good = ''] = coordinator.state.submit(2);
    const attempts = [bad, good].map((jobId) => {
      coordinator.state.assign(jobId, 'w1');
      const attempt = coordinator.state.machine.activeAttempt(jobId) as ActiveAttempt;
      return jobId === bad ? { ...attempt, spec: undefined as never } : attempt;
    });
    session.assign(attempts);
    expect([stream.assigned, session.isOpen]).toEqual([[good], true]);
    expect(coordinator.component.degradation?.reason).toContain(bad);
  });

  it('an assignment applied between the hello and its reply is sent exactly once', async () => {
    const coordinator = new TestCoordinator();
    const stream = new TestStream();
    watched(coordinator.session(stream).receive(hello()));
    await settled();
    coordinator.applySoon();
    const [jobId = ''] = coordinator.state.submit(1);
    coordinator.assign(jobId);
    await settled();
    expect(stream.assigned).toEqual([jobId]);
  });

  it('attempts that the worker holds are not assigned again, and outdated ones are listed in the welcome', async () => {
    const coordinator = new TestCoordinator();
    await coordinator.open();
    const [kept = '', gone = ''] = coordinator.state.submit(2);
    coordinator.assign(kept);
    coordinator.assign(gone);
    const held = [kept, gone].map((jobId) => endOf(coordinator.state, jobId));
    coordinator.state.finish(gone, 'w1');
    const stream = new TestStream();
    watched(coordinator.session(stream).receive(hello('w1', 1, held)));
    await coordinator.applyNext();
    expect(stream.assigned).toEqual([]);
    expect(stream.written[0]?.welcome?.outdated?.map(({ jobId }) => jobId)).toEqual([gone]);
  });

  it('a worker with a fencing token that its own cluster does not know is refused: the disks are older copies', async () => {
    const coordinator = new TestCoordinator();
    await coordinator.open();
    const [jobId = ''] = coordinator.state.submit(1);
    coordinator.assign(jobId);
    const { counter } = coordinator.state.refOf(jobId).fencingToken;
    const helloServing = (servedClusterId: string, servedToken: number): WireSessionRequest => {
      const request = hello('w2');
      return { ...request, hello: { ...request.hello, servedClusterId, servedToken: String(servedToken) } as never };
    };
    for (const taken of [helloServing('k1', counter), helloServing('another', counter + 1)]) {
      const stream = new TestStream();
      watched(coordinator.session(stream).receive(taken));
      await coordinator.applyNext();
      expect(stream.kinds).toEqual(['welcome']);
    }
    expect(coordinator.sessions.outdated).toBeUndefined();
    const refused = watched(coordinator.session(new TestStream()).receive(helloServing('k1', counter + 1)));
    await settled();
    // The refused worker must only be marked offline. No session may be opened for it, because it could then be
    // assigned jobs.
    expect(coordinator.proposed.map(({ command }) => command.type)).toEqual(['closeWorker']);
    await coordinator.applyNext();
    expect(refused.state).toBe('CLUSTER_OUTDATED');
    expect(coordinator.sessions.outdated).toBe('oldCopies');
    expect(coordinator.state.machine.worker('w2')?.state).not.toBe('online');
  });

  it('a worker that has served a newer cluster is refused and never registered', async () => {
    const coordinator = new TestCoordinator();
    const request = hello();
    const helloWithHistory = {
      ...request,
      hello: { ...request.hello, servedClusterId: 'k2', servedBase: '1' } as never,
    };
    const refused = watched(coordinator.session(new TestStream()).receive(helloWithHistory));
    await settled();
    expect([refused.state, coordinator.proposed]).toEqual(['CLUSTER_OUTDATED', []]);
    expect(coordinator.sessions.outdated).toBe('leftBehind');
  });

  it('a worker whose fencing token is in an entry that this replica has not applied yet is accepted', async () => {
    const coordinator = new TestCoordinator();
    await coordinator.open();
    const [jobId = ''] = coordinator.state.submit(1);
    coordinator.catchUp = () => coordinator.assign(jobId);
    const servedToken = String(coordinator.state.machine.lastFencingToken.counter + 1);
    const request = hello('w2');
    const helloWithHistory = { ...request, hello: { ...request.hello, servedClusterId: 'k1', servedToken } as never };
    const stream = new TestStream();
    watched(coordinator.session(stream).receive(helloWithHistory));
    await settled();
    await coordinator.applyNext();
    expect(stream.kinds).toEqual(['welcome']);
    expect(coordinator.sessions.outdated).toBeUndefined();
  });

  it('a session whose stream ended before its hello was applied is never registered', async () => {
    const coordinator = new TestCoordinator();
    const stream = new TestStream();
    const session = coordinator.session(stream);
    watched(session.receive(hello()));
    await settled();
    coordinator.sessions.closed(session);
    await coordinator.applyNext();
    expect([coordinator.sessions.count, stream.written]).toEqual([0, []]);
    expect(coordinator.disconnected).toEqual([]);
  });

  it('a session is not registered if its worker moved to another coordinator before the reply arrived', async () => {
    const coordinator = new TestCoordinator();
    const stream = new TestStream();
    const opening = watched(coordinator.session(stream).receive(hello()));
    await settled();
    coordinator.applySoon();
    coordinator.state.applyFrom('c2', { type: 'openAgentSession', worker: aWorker('w1'), held: [] });
    await settled();
    expect([opening.state, coordinator.sessions.count, stream.written]).toEqual(['SESSION_REPLACED', 0, []]);
  });

  it('an older incarnation is refused', async () => {
    const coordinator = new TestCoordinator();
    await coordinator.open('w1', 2);
    const opening = watched(coordinator.session(new TestStream()).receive(hello('w1', 1)));
    await coordinator.applyNext();
    expect(opening.state).toBe('incarnationOutdated');
  });

  it('Hello must be the first message, and may be sent only once', async () => {
    const coordinator = new TestCoordinator();
    const early = watched(coordinator.session(new TestStream()).receive(reports(1, [])));
    const { session } = await coordinator.open();
    const second = watched(session.receive(hello()));
    const empty = watched(session.receive(nothing));
    await settled();
    expect([early.state, second.state, empty.state]).toEqual(Array(3).fill('INVALID_REQUEST'));
  });

  describe('reports', () => {
    it('are acknowledged when they were applied, each message by its own sequence', async () => {
      const coordinator = new TestCoordinator();
      const { stream, session } = await coordinator.open();
      const [a = '', b = ''] = coordinator.state.submit(2);
      coordinator.assign(a);
      coordinator.assign(b);
      await session.receive(reports(5, [endOf(coordinator.state, a)]));
      await session.receive(reports(6, [endOf(coordinator.state, b)]));
      expect(stream.acknowledged).toEqual([]);
      await coordinator.applyNext();
      expect(stream.acknowledged).toEqual(['5']);
      await coordinator.applyNext();
      expect(stream.acknowledged).toEqual(['5', '6']);
      expect(coordinator.state.machine.counts()).toMatchObject({ succeeded: 2 });
    });

    it('that are too large for one log entry are split into several commands and acknowledged after the last', async () => {
      const coordinator = new TestCoordinator();
      const { stream, session } = await coordinator.open();
      const jobIds = coordinator.state.submit(60);
      for (const jobId of jobIds) coordinator.assign(jobId);
      const result = Buffer.alloc(64 * 1024, 7);
      await session.receive(
        reports(
          1,
          jobIds.map((jobId) => endOf(coordinator.state, jobId, { result })),
        ),
      );
      expect(coordinator.proposed.length).toBeGreaterThan(1);
      for (const { command: body } of coordinator.proposed) {
        const origin = { nodeId: 'c1', incarnation: 1, sequence: 1, acknowledgedBelow: 1 };
        const envelope = { groupId: 0, version: 1, stampMs: 0, principal: '', traceContext: '', origin, body };
        expect(() => encodeCommand(envelope)).not.toThrow();
      }
      const reported = coordinator.proposed.flatMap(({ command }) =>
        command.type === 'reportAttempts' ? command.reports.map(({ jobId }) => jobId) : [],
      );
      expect(reported).toEqual(jobIds);
      while (coordinator.proposed.length > 0) {
        expect(stream.acknowledged).toEqual([]);
        coordinator.proposed.shift()?.resolve({ type: 'attemptsReported', outcomes: [] });
        await settled();
      }
      expect(stream.acknowledged).toEqual(['1']);
    });

    it('are limited to 64 messages in flight: then the stream is not read until one is applied', async () => {
      const coordinator = new TestCoordinator();
      const { session } = await coordinator.open();
      for (let sequence = 1; sequence < 64; sequence += 1) await session.receive(reports(sequence, []));
      // The empty messages above proposed no command, so they don't count towards the limit of 64 messages in flight.
      const [jobId = ''] = coordinator.state.submit(1);
      coordinator.assign(jobId);
      await settled();
      const pending: { state: string }[] = [];
      for (let sequence = 100; sequence < 164; sequence += 1) {
        pending.push(watched(session.receive(reports(sequence, [endOf(coordinator.state, jobId)]))));
        await settled();
      }
      expect(pending.map(({ state }) => state)).toEqual([...Array<string>(63).fill('resolved'), 'pending']);
      await coordinator.applyNext();
      expect(pending.at(-1)?.state).toBe('resolved');
    });

    it('that can not be applied end the session, so that the worker repeats them elsewhere', async () => {
      const coordinator = new TestCoordinator();
      const { stream, session } = await coordinator.open();
      const [jobId = ''] = coordinator.state.submit(1);
      coordinator.assign(jobId);
      await session.receive(reports(1, [endOf(coordinator.state, jobId)]));
      coordinator.proposed.shift()?.reject(new Error('no leader'));
      await settled();
      expect([stream.failure, stream.acknowledged]).toEqual(['Error', []]);
    });

    it('reports wait while a recovered cluster is frozen, and are proposed after the release', async () => {
      const coordinator = new TestCoordinator();
      coordinator.apply({ type: 'setFeatureLevel', level: MIN_SERVING_LEVEL });
      const { stream, session } = await coordinator.open();
      const [jobId = ''] = coordinator.state.submit(1);
      coordinator.assign(jobId);
      const omission = { beforeSlot: 9, assigned: { jobs: [], runs: [] }, lostAfterMs: 0 };
      coordinator.state.machine.beginNewGroup(1_000, 1, omission);
      const received = watched(session.receive(reports(1, [endOf(coordinator.state, jobId)])));
      await settled();
      expect(coordinator.proposed).toEqual([]);
      coordinator.apply({ type: 'release', decidedAtMs: 1 });
      await settled();
      await coordinator.applyNext();
      expect([received.state, stream.acknowledged]).toEqual(['resolved', ['1']]);
    });
  });

  describe('goodbye', () => {
    it('waits for reports in flight, closes the worker, and ends the stream cleanly', async () => {
      const coordinator = new TestCoordinator();
      const { stream, session } = await coordinator.open();
      const [jobId = ''] = coordinator.state.submit(1);
      coordinator.assign(jobId);
      await session.receive(reports(1, [endOf(coordinator.state, jobId)]));
      const left = watched(session.receive(goodbye));
      await settled();
      expect(coordinator.proposed.map(({ command }) => command.type)).toEqual(['reportAttempts']);
      await coordinator.applyNext();
      expect(coordinator.proposed.map(({ command }) => command.type)).toEqual(['closeWorker']);
      await coordinator.applyNext();
      expect([left.state, stream.acknowledged, stream.ended, stream.failure]).toEqual([
        'resolved',
        ['1'],
        true,
        undefined,
      ]);
      expect(coordinator.state.machine.worker('w1')?.state).toBe('left');
    });

    it.each([
      ['stays open for the copies of a worker that assists with them', true],
      ['does not wait for a worker that would ignore requests for its output', false],
    ])('%s', async (_claim, assistsCopies) => {
      const coordinator = new TestCoordinator();
      let copied = (): void => undefined;
      const untilCopied = () => new Promise<void>((resolve) => (copied = resolve));
      coordinator.sessions.outputCopier = { outputWritten: () => undefined, untilCopied };
      const stream = new TestStream();
      const session = coordinator.session(stream);
      const request = hello();
      Object.assign(request.hello ?? {}, { assistsCopies });
      watched(session.receive(request));
      await coordinator.applyNext();
      expect(stream.written[0]?.welcome?.copiesOutput).toBe(assistsCopies);
      watched(session.receive(goodbye));
      await coordinator.applyNext();
      expect([coordinator.state.machine.worker('w1')?.state, stream.ended]).toEqual(['left', !assistsCopies]);
      copied();
      await settled();
      expect(stream.ended).toBe(true);
    });

    it('still closes the worker if the session breaks meanwhile', async () => {
      const coordinator = new TestCoordinator();
      const { session } = await coordinator.open();
      const [jobId = ''] = coordinator.state.submit(1);
      coordinator.assign(jobId);
      await session.receive(reports(1, [endOf(coordinator.state, jobId)]));
      watched(session.receive(goodbye));
      await settled();
      coordinator.sessions.closed(session);
      await settled();
      expect(coordinator.proposed.map(({ command }) => command.type)).toEqual(['reportAttempts', 'closeWorker']);
    });
  });

  it('a worker that does not read its session loses it before the messages pile up', async () => {
    const coordinator = new TestCoordinator();
    const { stream } = await coordinator.open();
    stream.unsent = 2_000;
    const [jobId = ''] = coordinator.state.submit(1);
    coordinator.assign(jobId);
    expect([stream.failure, stream.assigned]).toEqual(['SESSION_STALLED', []]);
  });

  it('nothing is written to a session that ended', async () => {
    const coordinator = new TestCoordinator();
    const { stream, session } = await coordinator.open();
    session.end();
    session.end(new Error('late'));
    const written = stream.written.length;
    session.assign(coordinator.state.machine.activeAttempts('w1'));
    session.cancel([{ jobId: 'j', attempt: 1, fencingToken: { generation: 0, counter: 1 } }]);
    session.tail({ tailId: 't' }, () => undefined);
    await session.receive(goodbye);
    expect([stream.written.length, stream.ended, stream.failure]).toEqual([written, true, undefined]);
  });
});

describe('agent sessions', () => {
  it('each worker is sent its own assignments, those of one entry together', async () => {
    const coordinator = new TestCoordinator();
    const { stream: first } = await coordinator.open('w1');
    const { stream: second } = await coordinator.open('w2');
    const [a = '', b = '', c = ''] = coordinator.state.submit(3);
    const assignments = [
      coordinator.state.assignment(a, 'w1'),
      coordinator.state.assignment(b, 'w2'),
      coordinator.state.assignment(c, 'w1'),
    ];
    coordinator.apply({ type: 'assignJobs', assignments });
    expect([first.assigned, second.assigned]).toEqual([[a, c], [b]]);
    expect(first.kinds).toEqual(['welcome', 'assignments']);
  });

  it('an assignment that the same entry revokes is not sent', async () => {
    const coordinator = new TestCoordinator();
    const { stream } = await coordinator.open('w1');
    const [jobId = ''] = coordinator.state.submit(1);
    const assignments = [coordinator.state.assignment(jobId, 'w1')];
    coordinator.apply(
      { type: 'assignJobs', assignments },
      { type: 'openAgentSession', worker: aWorker('w1', { incarnation: 2 }), held: [] },
    );
    expect(stream.assigned).toEqual([]);
  });

  it('a job that one entry assigns, loses and assigns again is sent once', async () => {
    const coordinator = new TestCoordinator();
    const { stream } = await coordinator.open('w1');
    const [before = '', jobId = ''] = coordinator.state.submit(2);
    coordinator.assign(before);
    const { fencingToken: last } = coordinator.state.refOf(before);
    const lost = { jobId, attempt: 1, fencingToken: { ...last, counter: last.counter + 1 } };
    const first = coordinator.state.assignment(jobId, 'w1');
    // An assignment must name the job's current revision, which this test doesn't know after the lost attempt. So
    // propose four assignments with different revisions. Only the one with the right revision is accepted.
    const again = [1, 2, 3, 4].map((later) => ({ ...first, jobRevision: first.jobRevision + later }));
    coordinator.apply(
      { type: 'assignJobs', assignments: [first] },
      { type: 'loseAttempts', attempts: [lost], reason: '' },
      { type: 'assignJobs', assignments: again },
    );
    expect(coordinator.state.refOf(jobId).attempt).toBe(2);
    expect(stream.assigned).toEqual([before, jobId]);
  });

  it('a cancel and the loss of an attempt reach the worker that runs it', async () => {
    const coordinator = new TestCoordinator();
    const { stream } = await coordinator.open('w1');
    const [a = '', b = ''] = coordinator.state.submit(2);
    coordinator.assign(a);
    coordinator.assign(b);
    coordinator.apply(
      { type: 'cancelJob', jobId: a, reason: '' },
      { type: 'loseAttempts', attempts: [coordinator.state.refOf(b)], reason: '' },
    );
    expect(stream.cancelled).toEqual([a, b]);
  });

  it('a cancellation requested before the worker connected is sent after its welcome', async () => {
    const coordinator = new TestCoordinator();
    await coordinator.open('w1');
    const [jobId = ''] = coordinator.state.submit(1);
    coordinator.assign(jobId);
    coordinator.apply({ type: 'cancelJob', jobId, reason: '' });
    const { stream } = await coordinator.open('w1');
    expect([stream.assigned, stream.cancelled]).toEqual([[jobId], [jobId]]);
  });

  it('a new session of the same worker ends the old one without reporting a disconnection', async () => {
    const coordinator = new TestCoordinator();
    const { stream: old, session: oldSession } = await coordinator.open('w1');
    const { session } = await coordinator.open('w1');
    expect(old.failure).toBe('SESSION_REPLACED');
    coordinator.sessions.closed(oldSession);
    expect([coordinator.sessions.session('w1'), coordinator.disconnected]).toEqual([session, []]);
    coordinator.sessions.closed(session);
    coordinator.sessions.closed(session);
    expect([coordinator.sessions.count, coordinator.disconnected]).toEqual([0, ['w1.1']]);
  });

  it('a worker that opened a session elsewhere, or was replaced, loses the one that is left here', async () => {
    const coordinator = new TestCoordinator();
    const { stream: moved } = await coordinator.open('w1');
    const { stream: replaced } = await coordinator.open('w2');
    coordinator.sessions.applied(
      coordinator.state.applyFrom(
        'c2',
        { type: 'openAgentSession', worker: aWorker('w1'), held: [] },
        { type: 'openAgentSession', worker: aWorker('w2', { incarnation: 2 }), held: [] },
      ),
    );
    expect([moved.failure, replaced.failure]).toEqual(['SESSION_REPLACED', 'incarnationOutdated']);
    expect([coordinator.sessions.count, coordinator.disconnected]).toEqual([0, []]);
  });

  it('a worker that was closed as lost loses its session: only a new one brings it back', async () => {
    const coordinator = new TestCoordinator();
    const { stream, session } = await coordinator.open('w1');
    coordinator.apply({ type: 'closeWorker', workerId: 'w1', incarnation: 1, cause: 'lost' });
    expect(stream.failure).toBe('WORKER_CLOSED');
    coordinator.sessions.closed(session);
    await coordinator.open('w1');
    expect(coordinator.state.machine.worker('w1')?.state).toBe('online');
  });

  it('stop ends all sessions, including those that open later', async () => {
    const coordinator = new TestCoordinator();
    const { stream } = await coordinator.open('w1');
    coordinator.sessions.stop(new Error('stopping'));
    const { stream: late } = await coordinator.open('w2');
    expect([stream.failure, late.failure, coordinator.sessions.count]).toEqual(['Error', 'Error', 0]);
  });
});

describe('a session of a worker that is drained', () => {
  const schedule = { type: 'setWorkerScheduling', workerId: 'w1', incarnation: undefined, reason: '' } as const;
  const overdue: Command = { ...schedule, scheduling: 'draining', evictAtMs: 0 };

  it('sends evictions, and repeats them in the next session', async () => {
    const coordinator = new TestCoordinator();
    const { stream } = await coordinator.open();
    const [jobId = ''] = coordinator.state.submit(1);
    coordinator.assign(jobId);
    coordinator.apply(overdue);
    coordinator.apply({ type: 'evictWorker', workerId: 'w1' });
    expect([stream.evicted, stream.cancelled]).toEqual([[jobId], []]);
    const { stream: next } = await coordinator.open();
    expect(next.evicted).toEqual([jobId]);
  });

  it('drains the worker at its own request, for the current incarnation only', async () => {
    const coordinator = new TestCoordinator();
    const { session } = await coordinator.open();
    watched(session.receive({ ...nothing, draining: { reason: 'restart' } }));
    await coordinator.applyNext();
    const worker = () => coordinator.state.machine.worker('w1');
    expect(worker()).toMatchObject({ scheduling: 'draining', schedulingReason: 'restart' });
    await coordinator.open('w1', 2);
    expect(worker()?.scheduling).toBe('active');
  });

  it('reactivates the worker at its own request, unless an operator cordoned it', async () => {
    const coordinator = new TestCoordinator();
    const { session } = await coordinator.open();
    const send = async (message: Partial<Parameters<typeof session.receive>[0]>): Promise<void> => {
      watched(session.receive({ ...nothing, ...message }));
      await coordinator.applyNext();
    };
    const worker = () => coordinator.state.machine.worker('w1');
    await send({ draining: { reason: 'no disk' } });
    expect(worker()).toMatchObject({ scheduling: 'draining', closedByItself: true });
    await send({ ready: {} });
    expect(worker()).toMatchObject({ scheduling: 'active', closedByItself: false });
    coordinator.apply({ ...schedule, scheduling: 'cordoned', evictAtMs: undefined });
    await send({ draining: { reason: 'no disk' } });
    await send({ ready: {} });
    expect(worker()).toMatchObject({ scheduling: 'cordoned', closedByItself: false });
  });

  it('acknowledges a message that follows a drain request only once the drain is applied and earlier assignments are sent', async () => {
    const coordinator = new TestCoordinator();
    const { session, stream } = await coordinator.open();
    // Like the real stream reader, pass the next message only after the previous one has been handled.
    const drained = session.receive({ ...nothing, draining: { reason: 'restart' } });
    watched(drained.then(() => session.receive(reports(7, []))));
    const [jobId = ''] = coordinator.state.submit(1);
    coordinator.assign(jobId);
    await settled();
    expect([stream.assigned, stream.acknowledged]).toEqual([[jobId], []]);
    await coordinator.applyNext();
    expect(stream.acknowledged).toEqual(['7']);
  });
});

describe('session messages', () => {
  const attempt = (payload: string) => ({
    jobId: 'j',
    attempt: 1,
    fencingToken: { generation: 0, counter: 1 },
    workerIncarnation: 1,
    spec: aSpec({ task: { kind: 'handler', handler: 'noop', payload } }),
    started: false,
    cancelRequested: false,
    evicting: false,
  });

  const messagesOf = (attempts: readonly ActiveAttempt[]) => [
    ...assignmentMessages(
      attempts,
      {
        journalScope: jest.fn(),
        mayHaveUnrecordedStep: jest.fn(),
        partInput: ({ parent }) => ({ parent }),
      },
      jest.fn(),
    ),
  ];

  it('a thousand small assignments are one message', () => {
    expect(messagesOf(Array.from({ length: 1_000 }, () => attempt('')))).toHaveLength(1);
  });

  it('a hundred large assignments are split to fit the transport, complete and in order', () => {
    const payload = Buffer.alloc(256 * 1024).toString('base64');
    const attempts = Array.from({ length: 100 }, (_none, index) => ({ ...attempt(payload), attempt: index + 1 }));
    const messages = messagesOf(attempts);
    const sizes = messages.map(({ assignments }) => assignments?.assignments?.length ?? 0);
    expect(Math.max(...sizes) * 256 * 1024).toBeLessThan(8 * 1024 * 1024);
    const order = messages.flatMap(({ assignments }) => assignments?.assignments?.map(({ attempt: of }) => of) ?? []);
    expect(order).toEqual(attempts.map(({ attempt: of }) => of));
  });

  it('small reports are split into chunks of a thousand', () => {
    const attempt = { jobId: 'j', attempt: 1, fencingToken: { generation: 0, counter: 1 } };
    const reports = Array.from({ length: 2_500 }, () => ({
      ...attempt,
      startedAtMs: 1,
      finishedAtMs: 2,
      end: anEnd(),
    }));
    expect(reportChunks(reports).map((chunk) => chunk.length)).toEqual([1_000, 1_000, 500]);
  });

  it('an oversized report gets its own chunk, and no reports give no chunks', () => {
    const report = { jobId: 'j', attempt: 1, fencingToken: { generation: 0, counter: 1 } };
    const large = { ...report, startedAtMs: 1, finishedAtMs: 2, end: anEnd({ result: 'x'.repeat(3 * 1024 * 1024) }) };
    expect(reportChunks([large, large]).map((chunk) => chunk.length)).toEqual([1, 1]);
    expect(reportChunks([])).toEqual([]);
  });
});

it.each([
  [0, 4_500],
  [20_000, 19_500],
  [3_600_000, 39_500],
])('a worker that waits %i ms for its welcome gives the coordinator %i ms', async (welcomeTimeoutMs, timeoutMs) => {
  const propose = jest.fn(() => new Promise<never>(() => undefined));
  const request = hello();
  Object.assign(request.hello ?? {}, { welcomeTimeoutMs });
  watched(new TestCoordinator().session(new TestStream(), { propose }).receive(request));
  await settled();
  expect(propose).toHaveBeenCalledWith(expect.objectContaining({ type: 'openAgentSession' }), timeoutMs);
});
