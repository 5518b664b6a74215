import { encodeCommand } from '@synod/contracts';
import type { ActiveAttempt, AttemptReport, PartInput } from '@synod/jobs';
import { MAX_MESSAGE_BYTES } from '@synod/rpc';
import { PAYLOAD_MAX_BYTES, REPORTS_MAX, RESULT_MAX_BYTES, services } from '@synod/wire';
import type { WireSessionResponseInput } from '@synod/wire';
import { anEnd, aSpec, watched } from '../../testing/basics.spec-support.js';
import { hello, TestCoordinator, TestStream } from './agent-session.spec-support.js';
import { assignmentMessages, reportChunks } from './session-messages.js';

const task = { kind: 'handler', handler: 'noop', payload: Buffer.alloc(PAYLOAD_MAX_BYTES).toString('base64') } as const;
const ref = { jobId: 'j', attempt: 1, fencingToken: { generation: 0, counter: 1 } };

/** A stream that is full after every message. */
class SlowStream extends TestStream {
  override write(response: WireSessionResponseInput): boolean {
    super.write(response);
    return false;
  }
}

it('assignments wait for room in the stream, keep their order, and are left out once they have ended', async () => {
  const coordinator = new TestCoordinator();
  const stream = new SlowStream();
  const session = coordinator.session(stream);
  watched(session.receive(hello()));
  await coordinator.applyNext();
  const jobIds = coordinator.state.submit(30, { task });
  const [cancelled = '', ended = ''] = jobIds.slice(-2);
  coordinator.apply({ type: 'assignJobs', assignments: jobIds.map((id) => coordinator.state.assignment(id, 'w1')) });
  coordinator.apply({ type: 'cancelJob', jobId: cancelled, reason: '' });
  coordinator.state.finish(ended, 'w1');
  expect(stream.kinds).toEqual(['welcome']);

  session.drained();
  expect(stream.kinds).toEqual(['welcome', 'assignments']);
  for (let turn = 0; turn < jobIds.length; turn += 1) session.drained();
  expect(stream.assigned).toEqual(jobIds.slice(0, -1));
  expect([stream.kinds.at(-1), stream.cancelled]).toEqual(['cancellations', [cancelled]]);
});

it('tasks with the largest results of earlier steps fit their messages beside other large jobs', () => {
  const result = '語'.repeat(Math.floor(RESULT_MAX_BYTES / 3));
  const names = Array.from({ length: 10_000 }, (_, index) => String(index).padStart(64, 's'));
  const results = Object.fromEntries(names.map((name, index) => [name, index < 96 ? result : '']));
  const input: PartInput = { parent: 'p', step: 'each', results };
  const other = { ...ref, workerIncarnation: 1, started: false, cancelRequested: false, evicting: false };
  const child: ActiveAttempt = { ...other, spec: aSpec(), part: { parent: 'p', index: 0 } };
  const large = { ...other, spec: aSpec({ task }) };
  const attempts = [child, child, child, ...Array.from({ length: 6 }, () => large)];

  const messages = [
    ...assignmentMessages(
      attempts,
      { journalScope: jest.fn(), mayHaveUnrecordedStep: jest.fn(), partInput: () => input },
      jest.fn(),
    ),
  ];
  const sizes = messages.map((message) => services.AgentService.service.Session.responseSerialize(message).length);
  expect(Math.max(...sizes)).toBeLessThan(MAX_MESSAGE_BYTES);
  expect(messages.map(({ assignments }) => assignments?.assignments?.length)).toEqual([3, 6]);
});

it('the most reports with the longest error types fit log entries', () => {
  const reports = Array.from({ length: REPORTS_MAX }, (_, index): AttemptReport => {
    const escaped = (length: number): string => String(index).padEnd(length, '\u0001');
    const end = anEnd({ outcome: 'failed', errorType: escaped(128), signal: escaped(32) });
    return { ...ref, startedAtMs: 1, finishedAtMs: 2, end };
  });
  const origin = { nodeId: 'c1', incarnation: 1, sequence: 1, acknowledgedBelow: 1 };
  for (const chunk of reportChunks(reports)) {
    const body = { type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports: chunk } as const;
    const envelope = { groupId: 0, version: 1, stampMs: 1, principal: '', traceContext: '', origin, body };
    expect(() => encodeCommand(envelope)).not.toThrow();
  }
});
