import { attemptRefToWire } from '@synod/contracts';
import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { JobRecord, JobSpec } from '@synod/jobs';
import { loadWire } from '@synod/wire';
import type { WireJournalWriteInput, WireSessionRequest } from '@synod/wire';
import { settled, watched } from '../../testing/basics.spec-support.js';
import { hello, TestCoordinator, TestStream } from './agent-session.spec-support.js';

export const HANDLER = { kind: 'handler', handler: 'noop', payload: '' } as const;
export const STEP = { name: 'charge', step: { value: '"paid"' } };
export const SLEEP = { name: 'nap', sleepMs: 5_000 };

interface Setup {
  readonly level?: number;
  readonly features?: readonly string[];
  readonly spec?: Partial<JobSpec>;
}

/** Opens a session with one assigned handler job. */
export async function running({ level = MAX_FEATURE_LEVEL, features = ['journals'], spec = {} }: Setup = {}) {
  const coordinator = new TestCoordinator();
  coordinator.apply({ type: 'setFeatureLevel', level });
  const stream = new TestStream();
  const session = coordinator.session(stream, { firstClusterId: 'k0' });
  watched(session.receive({ hello: { ...hello().hello, features, runsParts: true } } as WireSessionRequest));
  await coordinator.applyNext();
  const [jobId = ''] = coordinator.state.submit(1, { task: HANDLER, ...spec });
  coordinator.assign(jobId);
  let sequence = 0;

  function send(...entries: readonly WireJournalWriteInput[]): Promise<void> {
    const attempt = attemptRefToWire(coordinator.state.refOf(jobId));
    const writes = entries.map((entry) => ({ sequence: (sequence += 1), attempt, ...entry }));
    const { serialize, deserialize } = loadWire().messages.SessionRequest;
    return session.receive(deserialize(serialize({ journalWrites: { writes } })));
  }

  async function applyAll(): Promise<void> {
    await settled();
    while (coordinator.proposed.length > 0) await coordinator.applyNext();
  }

  return {
    coordinator,
    stream,
    session,
    jobId,
    send,
    applyAll,
    job: () => coordinator.state.machine.job(jobId) as JobRecord,
    answers: () => stream.written.flatMap((response) => response.journalAnswers?.answers ?? []),
    lastAssignment: () => stream.written.flatMap((response) => response.assignments?.assignments ?? []).at(-1),
  };
}
