import type { Command, JobFilter, JobRecord } from '@synod/jobs';
import type { CallContext, UnaryHandler } from '@synod/rpc';
import { MemoryHistoryStore } from '@synod/storage';
import { VirtualClock } from '@synod/testkit';
import { loadWire } from '@synod/wire';
import { findOwnJob } from '../../kernel/history/find-own-job.js';
import { History } from '../../kernel/history/history.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import { SLICE_MS } from '../../kernel/time-slices.js';
import { quiet } from '../../testing/basics.spec-support.js';
import { WorkPerTurn } from '../../testing/turns.spec-support.js';
import { aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { listChildren } from '../workflows/index.js';
import { bulkRpcs } from './bulk-actions.js';
import type { BulkModules } from './bulk-actions.js';

/** Two slices, each of which may end with a lookup that reads the index and then a block. */
const MAX_READS_PER_TURN = 2 * (SLICE_MS + 2);
const ANY_JOB: JobFilter = { states: [], queue: '' };
const call = { remainingMs: Infinity, signal: new AbortController().signal } as CallContext;

/**
 * Sets up a history with cancelled workflows, and a block for each job. Every read of its store counts as a piece of work
 * and as a millisecond, and no other time passes.
 */
async function setUp(workflowCount: number, stepCount: number) {
  // A deletion of a workflow looks up only the steps that have items.
  const spec = aWorkflow(...Array.from({ length: stepCount }, (_, at) => aStep(`s${at}`, [], { items: ['"a"'] })));
  const state = new TestParent(spec);
  const workflowIds = [state.jobId, ...state.submit(workflowCount - 1, spec)];
  for (const jobId of workflowIds) state.apply({ type: 'cancelJob', jobId, reason: '' });
  const jobs = [...state.history.values()];
  expect(jobs).toHaveLength(workflowCount * (2 * stepCount + 1));

  const reads = new WorkPerTurn();
  const store = new (class extends MemoryHistoryStore {
    override blocksOf(...place: Parameters<MemoryHistoryStore['blocksOf']>) {
      reads.count();
      return super.blocksOf(...place);
    }
    override records(...key: Parameters<MemoryHistoryStore['records']>) {
      reads.count();
      return super.records(...key);
    }
  })();
  const timers = new VirtualClock();
  const clock = { monotonicMs: () => reads.total, wallMs: () => state.nowMs + 60_000 };
  const limits = { maxRecords: 1, keptForMs: 1e12 };
  const history = new History(store, { clock, timers, logger: quiet, groupId: 0, limits });
  for (const [index, job] of jobs.entries()) history.retired(index + 1, [job]);
  await history.written();

  const view = state.machine;
  const findJob: FindJob = (jobId) => findOwnJob(view, history, jobId);
  const rpcs = bulkRpcs({
    view,
    findJob,
    ownHistory: history,
    stampClock: clock,
    reads: { pass: () => Promise.resolve() },
    workingMemory: { waitForCheckpoint: () => Promise.resolve() },
    propose: (command: Command) => Promise.resolve(state.apply(command).replies[0]),
  } as unknown as BulkModules);
  const bulk = async (action: 'deleteJobs' | 'retryJobs', request: object): Promise<number> => {
    const { handle } = rpcs[action].handler as UnaryHandler<unknown, { result: { jobIds: string[] } }>;
    return (await handle({ jobIds: [], dryRun: false, ...request }, call)).result.jobIds.length;
  };
  return { reads, store, history, view, findJob, bulk, jobs, workflowIds };
}

type Scene = Awaited<ReturnType<typeof setUp>>;

describe.each([
  { workflows: 20, steps: 3 },
  { workflows: 2, steps: 30 },
])('with $workflows workflows of $steps steps, the reads between two turns of the event loop are bounded', (size) => {
  const children = size.workflows * size.steps;
  let scene: Scene;

  beforeEach(async () => {
    scene = await setUp(size.workflows, size.steps);
  });

  afterEach(() => {
    expect(scene.reads.total).toBeGreaterThan(MAX_READS_PER_TURN);
    expect(scene.reads.most).toBeLessThanOrEqual(MAX_READS_PER_TURN);
  });

  it('in a bulk deletion of the workflows', async () => {
    expect(await scene.bulk('deleteJobs', { jobIds: scene.workflowIds })).toBe(size.workflows);
  });

  it('in a bulk deletion of their steps by a filter', async () => {
    expect(await scene.bulk('deleteJobs', { filter: wireFilter({ childJobs: true }) })).toBe(children);
  });

  it('in a bulk retry of their steps', async () => {
    const filter = wireFilter({ childJobs: true, states: ['JOB_STATE_CANCELLED'] });
    expect(await scene.bulk('retryJobs', { filter })).toBe(children);
  });

  it('in concurrent searches of the history', async () => {
    const search = () => scene.history.list({ ...ANY_JOB, childJobs: true }, undefined, children);
    for (const { records } of await Promise.all([search(), search(), search()])) expect(records).toHaveLength(children);
  });

  it('in concurrent listings of the steps', async () => {
    const list = async (jobId: string) => {
      const workflow = (await scene.findJob(jobId)) as JobRecord;
      return (
        await listChildren(scene, workflow, {
          filter: ANY_JOB,
          limit: size.steps,
          summary: false,
          beforeJobId: undefined,
        })
      ).jobs;
    };
    expect((await Promise.all(scene.workflowIds.map(list))).flat()).toHaveLength(children);
  });

  it('in a purge', async () => {
    await scene.history.remove(scene.jobs.map(({ jobId }) => jobId));
    expect(scene.store.jobCount).toBe(0);
  });

  it('in the pruning of the history', async () => {
    await scene.history.prune();
    expect(scene.store.jobCount).toBeLessThan(children);
  });
});

/** Fills in the default values that a decoded filter has. */
function wireFilter(filter: object): unknown {
  const { messages } = loadWire();
  return messages.JobFilter.deserialize(messages.JobFilter.serialize(filter));
}
