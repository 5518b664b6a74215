import { jobToWire, setScheduleFromWire } from '@synod/contracts';
import { estimateBytes, MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { AuditRecord, Command, JobRecord, JobSpec, ScheduleSpec } from '@synod/jobs';
import { MAX_MESSAGE_BYTES } from '@synod/rpc';
import type { CallContext, UnaryHandler } from '@synod/rpc';
import { MemoryHistoryStore } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { loadWire } from '@synod/wire';
import type { WireListAuditRequest } from '@synod/wire';
import type { RpcContext } from '../../api/rpc-context.js';
import { History } from '../../kernel/history/history.js';
import { listJobs } from '../../kernel/history/list-jobs.js';
import { aFinishedJob, aSpec, quiet, TestState } from '../../testing/basics.spec-support.js';
import { anArray, aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { listAudit } from '../access/list-audit.js';
import { scheduleRpcs } from '../schedules/schedule-rpcs.js';
import { listStuckJobs } from '../workflows/stuck-jobs.js';
import { aWorkingMemory } from '../../testing/working-memory.spec-support.js';
import { bulkRpcs } from './bulk-actions.js';

const MIB = 2 ** 20;
const { messages } = loadWire();
const reads = { pass: () => Promise.resolve() };
const call = { remainingMs: 60_000, signal: new AbortController().signal } as CallContext;

function aScript(bytes: number): JobSpec['task'] & { kind: 'exec' } {
  return { kind: 'exec', command: '', script: 'x'.repeat(bytes), args: [], env: {}, cwd: '', stdin: '', user: '' };
}

/** A workflow whose steps have the same task, which the log stores only once. */
function repeating(steps: number, task: ReturnType<typeof aStep>['job']['task']): Partial<JobSpec> {
  const job = { ...aStep('any').job, task };
  return aWorkflow(...Array.from({ length: steps }, (_, index) => aStep(`s${index}`, [], { job })));
}

function readSchedule(job: object): ScheduleSpec {
  const request = { scheduleId: 's', spec: { timing: { onRequest: true }, job } };
  const wire = messages.SetScheduleRequest.deserialize(messages.SetScheduleRequest.serialize(request));
  return setScheduleFromWire(wire).command(undefined).spec;
}

function aSchedule(job: Partial<JobSpec>): ScheduleSpec {
  return { ...readSchedule({ exec: { command: 'true' } }), job: aSpec(job) };
}

function historyOf(jobs: readonly JobRecord[]): History {
  const clock = new VirtualClock();
  const limits = { maxRecords: 1e9, keptForMs: 1e15 };
  const history = new History(new MemoryHistoryStore(), {
    clock,
    timers: clock,
    logger: quiet,
    groupId: 0,
    limits,
  });
  for (const [index, job] of jobs.entries()) history.retired(index + 1, [job]);
  return history;
}

function finishedJobs(count: number, changes: Partial<JobRecord>): JobRecord[] {
  return Array.from({ length: count }, (_, index) => aFinishedJob(index + 1, changes));
}

describe('one job', () => {
  it('a workflow that is too large for a reply is shown without the specs of its steps', async () => {
    const wire = jobToWire(await new TestParent(repeating(100, aScript(100_000))).job());
    expect([wire.spec?.workflow?.steps?.length, wire.parts?.steps?.length]).toEqual([0, 100]);
  });

  it('a workflow that just fits a reply keeps the specs of its steps', async () => {
    const wire = jobToWire(await new TestParent(repeating(100, aScript(75_000))).job());
    expect(wire.spec?.workflow?.steps).toHaveLength(100);
    expect(messages.GetJobResponse.serialize({ job: wire }).length).toBeLessThan(MAX_MESSAGE_BYTES);
  });

  it('the states of 10,000 steps with long reasons fit a reply', async () => {
    const job = await new TestParent(repeating(10_000, aScript(1))).job();
    const note = { jobId: job.jobId, reason: '語'.repeat(300), result: '' };
    const notes = Array.from({ length: 10_000 }, (_, index) => ({ ...note, index }));
    const wire = jobToWire({ ...job, ...(job.parts && { parts: { ...job.parts, notes } }) });
    expect(wire.parts?.steps).toHaveLength(10_000);
    expect(messages.GetJobResponse.serialize({ job: wire }).length).toBeLessThan(MAX_MESSAGE_BYTES);
  });

  it('every finished task of an array with a large script is found with its attempt', async () => {
    const parent = new TestParent({ ...anArray(64), task: aScript(400_000) });
    for (let index = 0; index < 64; index += 1) await parent.run(String(index));
    expect((await parent.job('0')).attempts).toHaveLength(1);
  });
});

describe('pages', () => {
  it('jobs with large signals come in pages that fit a message, and none is skipped', async () => {
    const signal = { rejected: false, data: `"${'x'.repeat(65_000)}"`, reason: '', principal: '', sender: '', atMs: 1 };
    const jobs = finishedJobs(200, { signal });
    const modules = { view: new TestState().machine, history: historyOf(jobs) };
    const jobIds: string[] = [];
    let beforeJobId: string | undefined;
    while (beforeJobId !== '') {
      const query = { filter: { states: [], queue: '' }, limit: 1_000, beforeJobId, summary: false };
      const page = await listJobs(modules, query);
      const encoded = messages.ListJobsResponse.serialize({ jobs: page.jobs.map(jobToWire) });
      expect(encoded.length).toBeLessThan(MAX_MESSAGE_BYTES);
      jobIds.push(...page.jobs.map(({ jobId }) => jobId));
      beforeJobId = page.nextPageToken;
    }
    expect(jobIds).toEqual(jobs.map(({ jobId }) => jobId).reverse());
  });

  it('a search of the history ends before its records fill the memory', async () => {
    const history = historyOf(finishedJobs(60, { spec: aSpec({ task: aScript(500_000) }) }));
    const { records, nextBeforeJobId } = await history.list({ states: [], queue: '' }, undefined, 1_000);
    expect(estimateBytes(records)).toBeLessThan(20 * MIB);
    expect(nextBeforeJobId).toBe(records.at(-1)?.jobId);
  });

  it('the list of stuck arrays with large scripts fits a message, and says that it is incomplete', async () => {
    const state = new TestState();
    state.apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
    for (let count = 0; count < 20; count += 1) state.submit(1, { ...anArray(1), task: aScript(500_000) });
    const stuck = await listStuckJobs(
      { view: state.machine, findJob: () => Promise.resolve(undefined) },
      () => true,
      1,
    );
    expect(messages.ListStuckJobsResponse.serialize(stuck).length).toBeLessThan(MAX_MESSAGE_BYTES);
    expect(stuck.incomplete).toBe(true);
  });

  it('a page of the audit log fits a message when a large schedule follows long details', async () => {
    const event = { atMs: 1, principal: '', address: '', subject: 'job', target: '', action: '', count: 1 } as const;
    const records: AuditRecord[] = Array.from({ length: 500 }, (_, index) => ({
      ...event,
      sequence: 501 - index,
      detail: '語'.repeat(2_000),
    }));
    records.push({ ...event, sequence: 1, detail: '', formerSchedule: aSchedule(repeating(100, aScript(70_000))) });
    const modules = { reads, view: { access: { audit: () => records } } } as unknown as RpcContext;
    const request = { target: '', principal: '', sinceMs: '0', before: '0', pageSize: 1_000 };
    const page = await listAudit(modules, request as WireListAuditRequest, call);
    expect(messages.ListAuditResponse.serialize(page).length).toBeLessThan(MAX_MESSAGE_BYTES);
    expect(page.nextBefore).toBe(2);
  });
});

describe('a schedule that is too large for a reply', () => {
  const stepsWith = (count: number, exec: object) =>
    Array.from({ length: count }, (_, index) => ({ name: `s${index}`, job: { exec } }));

  it('is refused with the cause, although its request and its command are within their limits', () => {
    const workflow = { env: { SHARED: 'x'.repeat(30_000) }, steps: stepsWith(100, { script: 'x'.repeat(60_000) }) };
    expect(() => readSchedule({ workflow })).toThrow('could not be read back');
  });

  it('is refused before the paths of its files are copied into every step', () => {
    const paths = Array.from({ length: 1_000 }, (_, index) => String(index).padStart(100, 'x'));
    const workflow = { files: [{ sha256: 'a'.repeat(64), paths }], steps: stepsWith(400, { command: 'true' }) };
    expect(() => readSchedule({ workflow })).toThrow('in each of 400 steps');
  });

  it('is listed without its steps if an earlier version accepted it', async () => {
    const state = new TestState();
    state.apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
    const spec = aSchedule(repeating(100, aScript(100_000)));
    state.apply({ type: 'setSchedule', scheduleId: 'old', spec, paused: false });
    const { workingMemory } = aWorkingMemory();
    const { listSchedules } = scheduleRpcs({ view: state.machine, reads, workingMemory, wallMs: () => 1 } as never);
    const { handle } = listSchedules.handler as unknown as UnaryHandler<object, object>;
    const page = await handle({ pageSize: 0, pageToken: '' }, call);
    expect(messages.ListSchedulesResponse.serialize(page).length).toBeLessThan(MAX_MESSAGE_BYTES);
    expect(page).toMatchObject({ schedules: [{ scheduleId: 'old', spec: { job: { workflow: { steps: [] } } } }] });
  });
});

it('a bulk retry of large jobs from the history proposes only some of their records at a time', async () => {
  const jobs = finishedJobs(200, { state: 'failed', spec: aSpec({ task: aScript(500_000) }) });
  let proposedBytes = 0;
  let mostBytes = 0;
  const modules = {
    reads,
    view: new TestState().machine,
    workingMemory: { waitForCheckpoint: () => Promise.resolve() },
    findJob: (jobId: string) => Promise.resolve(jobs.find((job) => job.jobId === jobId)),
    async propose(command: Command) {
      if (!('ended' in command)) return { type: 'refused', refusal: { code: 'jobUnknown' } };
      proposedBytes += estimateBytes(command);
      mostBytes = Math.max(mostBytes, proposedBytes);
      await new Promise((resolve) => setImmediate(resolve));
      proposedBytes -= estimateBytes(command);
      return { type: 'jobChanged', revision: 2 };
    },
  };
  const { handle } = bulkRpcs(modules as never).retryJobs.handler as UnaryHandler<unknown, unknown>;
  const jobIds = jobs.map(({ jobId }) => jobId);
  expect(await handle({ jobIds, dryRun: false }, call)).toEqual({ result: { jobIds, skipped: [], more: false } });
  expect(mostBytes).toBeLessThan(20 * MIB);
});
