import { jobToWire, summaryOf } from '@synod/contracts';
import type { InnerSpec } from '@synod/jobs';
import { JOURNAL_VALUE_MAX_BYTES, messageBytes } from '@synod/wire';
import type { WireJournalWriteInput } from '@synod/wire';
import { settled, watched } from '../../testing/basics.spec-support.js';
import { endOf, reports } from './agent-session.spec-support.js';
import { HANDLER, running, SLEEP, STEP } from './journal-session.spec-support.js';

describe('journal writes on a session', () => {
  it('a write is answered only after it is applied, and the answer to a wait has the stored entry', async () => {
    const { send, applyAll, answers } = await running();
    await send(STEP, SLEEP);
    await settled();
    expect(answers()).toEqual([]);
    await applyAll();
    const accepted = { outcome: 'JOURNAL_OUTCOME_ACCEPTED', failedAttempts: 0, triesLeft: 1 };
    expect(answers()).toEqual([
      { sequence: '1', ...accepted },
      {
        sequence: '2',
        ...accepted,
        entry: expect.objectContaining({ name: 'nap', state: 'JOURNAL_ENTRY_STATE_WAITING', untilMs: 5_001 }) as object,
      },
    ]);
  });

  it('a resent call is answered as waiting while the caller has to wait for the handler of its failed job', async () => {
    const features = ['journals', 'journalsV2'];
    const { coordinator, send, applyAll, answers, job } = await running({ features, spec: { cleanUpTimeoutMs: 1 } });
    const call = { name: 'book', call: { specs: [{ handler: { handler: 'noop' } }] } };
    const resend = async () => {
      await send(call);
      await applyAll();
      return answers().at(-1)?.entry?.state;
    };
    await resend();
    const jobId = job().journal?.entries[0]?.children?.[0]?.jobId ?? '';
    const { labels = {}, handlers = [] } = coordinator.state.machine.worker('w1') ?? {};
    const facts = { incarnation: 1, capacity: 1, runsExec: false, version: '', host: '' };
    const worker = { ...facts, workerId: 'w2', labels, handlers };
    const session = { type: 'openAgentSession', worker, held: [] } as const;
    coordinator.apply(session);
    coordinator.assign(jobId, 'w2');
    coordinator.apply({ ...session, stoppedHandlers: [{ jobId, attempt: 1, steps: [] }] });
    coordinator.state.finish(jobId, 'w2', { outcome: 'timedOut' });
    expect(await resend()).toBe('JOURNAL_ENTRY_STATE_WAITING');
    coordinator.apply(session);
    expect(await resend()).toBe('JOURNAL_ENTRY_STATE_FAILED');
  });

  it.each<[string, WireJournalWriteInput, string]>([
    ['an empty name', { ...STEP, name: '' }, 'name: must have 1 to 128'],
    ['a line break in its name', { ...STEP, name: 'a\n' }, 'no control characters'],
    ['a value that is not JSON', { name: 'a', step: { value: 'hunter2' } }, 'value: must be JSON text.'],
    ['too large a value', { name: 'a', step: { value: '1'.repeat(JOURNAL_VALUE_MAX_BYTES + 1) } }, 'takes 65537 bytes'],
    ['too long a sleep', { name: 'a', sleepMs: '18446744073709551615' }, 'at most 366 days'],
    ['a dot in the name of a signal', { name: 'a.b', signal: {} }, 'for a signal'],
    ['a call without a job', { name: 'a', call: {} }, 'exactly one job'],
    ['a call of an invalid job', { name: 'a', call: { specs: [{}] } }, 'must say what to run'],
    [
      'too few fingerprints',
      { name: 'a', call: { specs: [{}, {}], isList: true, fingerprints: ['a'] } },
      'one for each job',
    ],
    ['an empty topic', { name: 'a', receive: { topics: [''] } }, 'topics[0]'],
    ['too high a number of messages', { name: 'a', receive: { max: 1_001 } }, 'from 1 to 1000'],
    ['a back-off after a success', { name: 'a', step: { tries: 1, retryInMs: 0 } }, 'only for a failed try'],
    ['a cancellation of no kind', { name: 'a', cancelled: 'JOURNAL_ENTRY_KIND_UNSPECIFIED' }, 'does not know'],
    ['no entry', { name: 'a' }, 'does not know'],
    ['no attempt', { ...STEP, attempt: null }, 'attempt.job_id'],
  ])('a write with %s is refused, and its neighbour is accepted', async (_what, bad, problem) => {
    const { send, applyAll, answers, session } = await running();
    await send(bad, STEP);
    await applyAll();
    expect(answers()).toMatchObject([
      { sequence: '1', outcome: 'JOURNAL_OUTCOME_REFUSED', message: expect.stringContaining(problem) as string },
      { sequence: '2', outcome: 'JOURNAL_OUTCOME_ACCEPTED' },
    ]);
    expect(session.isOpen).toBe(true);
  });

  it('a call that is too large is refused with a code, and with its size', async () => {
    const { send, applyAll, answers } = await running();
    const specs = Array.from({ length: 16 }, () => ({ handler: { handler: 'h', payload: Buffer.alloc(250_000) } }));
    await send({ name: 'a', call: { specs, isList: true } }, STEP);
    await applyAll();
    expect(answers()[0]).toMatchObject({
      reason: 'JOBS_TOO_LARGE',
      message: expect.stringMatching(/take \d+ bytes;/) as string,
    });
  });

  it('a write whose attempt ends before the answer is built is answered as stale', async () => {
    const { coordinator, jobId, send, answers } = await running();
    await send(SLEEP);
    coordinator.applySoon();
    coordinator.apply({ type: 'loseAttempts', attempts: [coordinator.state.refOf(jobId)], reason: 'unheard' });
    await settled();
    expect(answers()).toEqual([{ sequence: '1', outcome: 'JOURNAL_OUTCOME_STALE' }]);
  });

  it('the end of an attempt is not proposed until the attempt’s earlier write is applied', async () => {
    const { coordinator, session, jobId, send } = await running();
    await send(STEP);
    watched(session.receive(reports(1, [endOf(coordinator.state, jobId)])));
    await settled();
    expect(coordinator.proposed.map(({ command }) => command.type)).toEqual(['writeJournal']);
    await coordinator.applyNext();
    expect(coordinator.proposed.map(({ command }) => command.type)).toEqual(['reportAttempts']);
  });

  it('large writes are split into several commands, and large answers into several messages', async () => {
    const { coordinator, stream, send, applyAll, answers } = await running();
    const value = '1'.repeat(JOURNAL_VALUE_MAX_BYTES);
    await send(...Array.from({ length: 20 }, () => ({ name: 'a', step: { value } })));
    expect(coordinator.proposed.length).toBeGreaterThan(1);
    await send(...Array.from({ length: 1_000 }, () => ({ name: 'ask', signal: { prompt: '€'.repeat(1_000) } })));
    await applyAll();
    expect(answers().map(({ sequence }) => Number(sequence))).toEqual(Array.from({ length: 1_020 }, (_, at) => at + 1));
    const sizes = stream.written.map((response) => messageBytes('SessionResponse', response));
    expect(Math.max(...sizes)).toBeLessThanOrEqual(2 * 2 ** 20);
  });

  it('a session stops reading while too many messages of writes wait to be applied', async () => {
    const { coordinator, send } = await running();
    for (let sent = 1; sent < 64; sent += 1) await send(STEP);
    const received = watched(send(STEP));
    await settled();
    expect(received.state).toBe('pending');
    await coordinator.applyNext();
    expect(received.state).toBe('resolved');
  });

  it('writes wait while a recovered cluster is frozen, and are proposed after the release', async () => {
    const { coordinator, send, applyAll, answers } = await running();
    const omission = { beforeSlot: 9, assigned: { jobs: [], runs: [] }, lostAfterMs: 0 };
    coordinator.state.machine.beginNewGroup(1_000, 1, omission);
    watched(send(STEP));
    await settled();
    expect(coordinator.proposed).toEqual([]);
    coordinator.apply({ type: 'release', decidedAtMs: 1 });
    await applyAll();
    expect(answers()).toMatchObject([{ outcome: 'JOURNAL_OUTCOME_ACCEPTED' }]);
  });

  it('a worker without the feature journals gets no scope', async () => {
    const { jobId, lastAssignment } = await running({ features: [] });
    expect([lastAssignment()?.jobId, lastAssignment()?.journalScope]).toEqual([jobId, undefined]);
  });

  it('the next attempt gets the same scope and the journal with its values, without interrupted steps', async () => {
    const spec = { task: { ...HANDLER, secretPayload: true } } as const;
    const { coordinator, jobId, send, applyAll, lastAssignment } = await running({ spec });
    expect(lastAssignment()?.journalScope).toBe(`k0/${jobId}`);
    await send(STEP, { name: 'mail', step: { error: { type: 'Error', message: 'down' } } });
    await applyAll();
    coordinator.state.finish(jobId, 'w1', { outcome: 'lost' });
    coordinator.assign(jobId);
    const journal = [{ name: 'charge', value: '"paid"' }];
    expect(lastAssignment()).toMatchObject({ attempt: 2, journalScope: `k0/${jobId}`, journal });
  });

  it('the scope of an array task names its place, because a retry of the array gives the task another id', async () => {
    const { coordinator, lastAssignment } = await running();
    const [arrayId = ''] = coordinator.state.submit(1, {
      task: HANDLER,
      array: { size: 1, maxRunning: 0, maxFailed: 0 },
    });
    coordinator.assign(coordinator.state.machine.liveChild(arrayId, 0)?.jobId ?? '');
    expect(lastAssignment()?.journalScope).toBe(`k0/${arrayId}.0`);
  });

  it('the scope of a step’s task starts at the workflow, because a restore gives the step another id', async () => {
    const { coordinator, lastAssignment, job } = await running();
    const { state } = coordinator;
    const stepJob = { ...job().spec, array: { size: 1, maxRunning: 0, maxFailed: 0 } } as InnerSpec;
    const steps = [{ name: 'orders', needs: {}, job: stepJob }];
    const [workflowId = ''] = state.submit(1, { task: { kind: 'workflow', steps } });
    const stepId = state.machine.liveChild(workflowId, 0)?.jobId ?? '';
    coordinator.assign(state.machine.liveChild(stepId, 0)?.jobId ?? '');
    expect(lastAssignment()?.journalScope).toBe(`k0/${workflowId}.0.0`);
  });

  it('a suspended job shows its whole journal, and in a summary only the entry that it waits for', async () => {
    const { coordinator, session, jobId, send, applyAll, job } = await running();
    await send(STEP, SLEEP);
    await applyAll();
    const suspension = { outcome: 'ATTEMPT_STATE_FAILED', suspendedOn: 'nap' };
    await session.receive(reports(1, [endOf(coordinator.state, jobId, suspension)]));
    await applyAll();
    expect(jobToWire(job())).toMatchObject({
      waitReason: 'WAIT_REASON_SLEEP',
      journal: { entries: [{ value: '"paid"' }, { name: 'nap' }], waitsFor: 'nap', hidden: false },
    });
    expect(jobToWire(summaryOf(job())).journal).toMatchObject({ entries: [{ name: 'nap' }], waitsFor: 'nap' });
  });

  it('a job with a secret payload shows its journal without values and error messages', async () => {
    const { send, applyAll, job } = await running({ spec: { task: { ...HANDLER, secretPayload: true } } });
    await send(STEP, { name: 'mail', step: { error: { type: 'Error', message: 'hunter2', details: '"hunter2"' } } });
    await applyAll();
    const { journal } = jobToWire(job());
    expect(journal).toMatchObject({ hidden: true, entries: [{ name: 'charge' }, { error: { type: 'Error' } }] });
    expect(JSON.stringify(journal)).not.toMatch(/paid|hunter2/);
  });
});
