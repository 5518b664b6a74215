import * as currentLibrary from '@synod/client';
import type * as Client from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { earlierLibrary } from '../harness/earlier.js';
import { until, untilPasses, type LocalCluster } from '../index.js';

const DAY_MS = 86_400_000;
const WAIT = { timeoutMs: HANG_LIMIT_MS };
const OPTIONS = { lostAfterMs: HANG_LIMIT_MS };

export type Handler = Parameters<Client.HandlerDefinition<unknown, unknown>['handler']>[0];

/** A job that no worker runs. */
const PACKING = currentLibrary.defineHandler<null>('never-packed').job(null);

/** Handlers that each use one method of feature level 18. `cancelCall` can't be reached without `start`. */
const NEW_METHODS: Readonly<Record<string, Handler>> = {
  start: async ({ start, cancelCall }) => cancelCall('cancel', await start('pack', PACKING)),
  select: ({ select }) => select('first', { timeoutMs: 0 }),
  publish: ({ publish }) => publish('packing'),
  patched: ({ patched }) => patched('insurance'),
};

/** Runs `action` while a worker of this library serves the handler `name`. */
export async function withWorker<Result>(
  { addresses }: LocalCluster,
  library: typeof Client,
  name: string,
  handler: Handler,
  action: () => Promise<Result>,
): Promise<Result> {
  const handlers = [library.defineHandler(name).handler(handler)];
  const worker = new library.SynodWorker({ addresses, handlers, log: false });
  await worker.start();
  try {
    return await action();
  } finally {
    await worker.stop();
    // Only one copy of the library in a process can make `instanceof` work for replayed errors.
    Reflect.deleteProperty(Error, Symbol.hasInstance);
  }
}

/** Submits a job, and returns its id once it waits for this reason. */
export async function submitUntilWaiting(
  { client }: LocalCluster,
  handler: string,
  reason: string,
  options = {},
): Promise<string> {
  const { jobId } = await client.submit({ handler: { handler }, ...OPTIONS, ...options });
  await until(`${handler} to wait`, async () => (await client.get(jobId)).waitReason === reason || undefined);
  return jobId;
}

/** Returns a handler that books a room, sleeps, and undoes the booking if it is cancelled. */
function trip(effects: string[], asksForPatch: boolean): Handler {
  return async (context) => {
    const work = (name: string) => context.step(name, () => effects.push(name));
    try {
      await work('book');
      if (asksForPatch && (await context.patched('insurance'))) await work('insure');
      await context.sleep('until-departure', DAY_MS);
      await work('travel');
    } catch (error) {
      await work('unbook');
      throw error;
    }
  };
}

export interface PreparedRaces {
  readonly cluster: LocalCluster;
  /** The steps that the trips have run. */
  readonly effects: string[];
  /** The ids of the sleeping trips, by what will happen to them. */
  readonly trips: Readonly<Record<'cancelled' | 'woken', string>>;
  /** The finished job that has tried each new method. */
  readonly refusals: ReadonlyMap<string, Client.Job>;
}

/** Leaves two trips sleeping on a cluster of the release, and tries each method of feature level 18 there. */
export async function prepareRaces(cluster: LocalCluster, released: string): Promise<PreparedRaces> {
  const { client } = cluster;
  const effects: string[] = [];
  const trips = await withWorker(cluster, earlierLibrary(released), 'trip', trip(effects, false), async () => ({
    cancelled: await submitUntilWaiting(cluster, 'trip', 'sleep', { cleanUpTimeoutMs: DAY_MS }),
    woken: await submitUntilWaiting(cluster, 'trip', 'sleep'),
  }));
  const refusals = new Map<string, Client.Job>();
  for (const [method, handler] of Object.entries(NEW_METHODS)) {
    const { jobId } = await client.submit({ handler: { handler: method }, ...OPTIONS });
    refusals.set(method, await withWorker(cluster, currentLibrary, method, handler, () => client.wait(jobId, WAIT)));
  }
  return { cluster, effects, trips, refusals };
}

/** Declares the tests of the methods of feature level 18, which run once the prepared cluster is upgraded. */
export function testRacesAfterUpgrade(released: string, prepared: () => PreparedRaces): void {
  it.each(Object.keys(NEW_METHODS))(
    'the released cluster has failed a job that uses %s, naming the level',
    (method) => {
      const message = expect.stringMatching(new RegExp(`${method}.*feature level 18`)) as string;
      expect(prepared().refusals.get(method)).toMatchObject({ state: 'failed', attempts: [{ message }] });
    },
  );

  it('jobs that the release left sleeping keep their path under `patched`, and undo their work if cancelled', async () => {
    const { cluster, effects, trips } = prepared();
    const { client } = cluster;
    await withWorker(cluster, currentLibrary, 'trip', trip(effects, true), async () => {
      await client.cancel(trips.cancelled);
      expect(await client.wait(trips.cancelled, WAIT)).toMatchObject({ cleanUp: { state: 'finished' } });
      await client.retry(trips.woken);
      expect(await client.wait(trips.woken, WAIT)).toMatchObject({ state: 'succeeded' });
      expect(effects.splice(0)).toEqual(['book', 'book', 'unbook', 'travel']);
      await submitUntilWaiting(cluster, 'trip', 'sleep');
      expect(effects).toEqual(['book', 'insure']);
    });
  });

  it.each(Object.entries(NEW_METHODS))('a job that has used %s waits for a current worker', async (method, use) => {
    const { cluster } = prepared();
    const { client } = cluster;
    const name = `uses-${method}`;
    const handler: Handler = async (context) => {
      await use(context);
      await context.sleep('nap', DAY_MS);
    };
    const withCurrent = <Result>(action: () => Promise<Result>) =>
      withWorker(cluster, currentLibrary, name, handler, action);
    const jobId = await withCurrent(() => submitUntilWaiting(cluster, name, 'sleep'));
    const ranOnRelease: string[] = [];
    const record: Handler = (context) => ranOnRelease.push(context.jobId);
    const laterId = await withWorker(cluster, earlierLibrary(released), name, record, async () => {
      await client.retry(jobId);
      const later = await client.submit({ handler: { handler: name }, ...OPTIONS });
      await client.wait(later.jobId, WAIT);
      expect((await client.explain(jobId)).summary).toContain('lack the feature journalsV3');
      return later.jobId;
    });
    expect(ranOnRelease).toEqual([laterId]);
    expect(await withCurrent(() => client.wait(jobId, WAIT))).toMatchObject({ state: 'succeeded' });
  });

  it("the release's client and command line get, list, watch and signal a job that waits in a select", async () => {
    const { cluster } = prepared();
    const race: Handler = async ({ start, select, publish }) => {
      publish({ stage: 'packing' });
      const pack = await start('pack', PACKING);
      const { kind } = await select('first', { calls: [pack], signals: ['stop'] });
      publish({ stage: 'stopped' });
      return kind;
    };
    const older = new (earlierLibrary(released).SynodClient)({ addresses: cluster.addresses });
    const printed = async (...args: string[]) => {
      const { status, stdout, stderr } = await cluster.cli(args, { apps: released });
      expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
      return stdout;
    };
    const ending = new AbortController();
    const events: Client.JobEvent[] = [];
    let watching: Promise<unknown> | undefined;
    try {
      await new Promise<void>((onStart) => {
        const collect = async () => {
          for await (const event of older.watchEvents({
            queue: 'default',
            withJobs: true,
            signal: ending.signal,
            onStart,
          }))
            events.push(event);
        };
        watching = collect().catch((error: unknown) => error);
      });
      await withWorker(cluster, currentLibrary, 'race', race, async () => {
        const jobId = await submitUntilWaiting(cluster, 'race', 'select');
        expect(await older.get(jobId)).toMatchObject({ state: 'waiting', journal: { waitsFor: 'first' } });
        const listed: string[] = [];
        for await (const job of older.list({ states: ['waiting'] })) listed.push(job.jobId);
        expect(listed).toContain(jobId);
        expect(await printed('job', 'show', jobId)).toMatch(/first +unknown +waiting/);
        expect(await printed('job', 'list', '--state', 'waiting')).toContain(jobId);
        expect(await printed('job', 'explain', jobId)).toContain('for the signal stop, or the call pack');

        await printed('job', 'signal', `${jobId}.stop`);
        expect(await older.wait(jobId, WAIT)).toMatchObject({ state: 'succeeded' });
        await untilPasses('the end of the job', () => {
          expect(events).toContainEqual(expect.objectContaining({ jobId, type: 'jobFinished' }));
        });
        const [first, second] = events.filter((event) => event.jobId === jobId && event.type === 'jobPublished');
        expect(second).toBeDefined();
        const args = ['events', '--job', jobId, '--type', 'jobPublished', '--limit', '1'];
        expect(await printed(...args, '--cursor', first?.cursor ?? '')).toContain(`jobPublished  ${jobId}`);
      });
    } finally {
      ending.abort();
      await watching;
      older.close();
    }
  });
}
