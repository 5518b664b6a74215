import { addDays } from '@synod/jobs';
import { HttpBench } from '../../../testing/http.spec-support.js';

type Headers = Record<string, string>;

/** No timer fires for these days while the tests run. */
const PAST = '2025-03-03';
const FUTURE = addDays(new Date().toISOString().slice(0, 10), 30);
const DAY_MS = 86_400_000;
const EVERY_DAY = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
/** A workflow that needs no worker: it ends when its step is signalled. */
const GATED = { queue: 'sales', workflow: { steps: [{ name: 'gate', job: { wait: {} } }] } };
const DAILY = { cron: '0 2 * * *', job: GATED };
const TWICE_A_DAY = { cron: '0 2,14 * * *', job: GATED };
const REGION = [{ name: 'region', default: 'eu' }];

let bench: HttpBench;
let salesToken: Headers;
let reportsToken: Headers;
let pipelines = 0;

async function call(method: string, path: string, body?: object, headers?: Headers): Promise<Record<string, unknown>> {
  const { status, json, text } = await bench.call(method, `/v1/${path}`, body, headers);
  if (status >= 300) throw new Error(text);
  return json ?? {};
}

const set = (id: string, spec: object, headers?: Headers) => call('PUT', `schedules/${id}`, { spec }, headers);
const trigger = async (id: string, date: string) =>
  String((await call('POST', `schedules/${id}:trigger`, { date }))['jobId']);
const warningsOf = async (answer: Promise<Record<string, unknown>>) => ((await answer)['warnings'] ?? []) as string[];

const containing = (text: string): unknown => expect.stringContaining(text);
const lacking = (text: string): unknown => expect.not.stringContaining(text);
const matching = (pattern: string | RegExp): unknown => expect.stringMatching(pattern);

async function end(runId: string, state: 'succeeded' | 'failed'): Promise<void> {
  await call('POST', `jobs/${runId}.gate:signal`, { reject: state === 'failed' });
  expect(await call('GET', `jobs/${runId}?wait=1m`)).toMatchObject({ state });
}

async function reasonOf(jobId: string, headers?: Headers) {
  const { hindrances } = await call('GET', `jobs/${jobId}/explain`, undefined, headers);
  return (hindrances as { code: string; message: string; remedy: string }[])[0];
}

function waiting(wait: object, before: object[] = [], after: object[] = []) {
  const input = { name: 'input', job: { wait }, ...(before.length > 0 && { needs: { gate: 'succeeded' } }) };
  return { overlap: 'allowAll', job: { queue: 'reports', workflow: { steps: [...before, input, ...after] } } };
}

/** Creates an upstream with its own working days, and a schedule that waits for it. */
async function pipeline(spec: object = DAILY, wait: object = {}) {
  pipelines += 1;
  const orders = `orders${pipelines}`;
  const report = `report${pipelines}`;
  await call('PUT', `workdays/${orders}`, { spec: { weekdays: EVERY_DAY } });
  const upstream = { ...spec, workdays: orders, overlap: 'allowAll' };
  await set(orders, upstream);
  await set(report, waiting({ schedule: orders, ...wait }));
  return { orders, report, upstream };
}

async function backfillTime(id: string, time: string): Promise<string> {
  await call('POST', `schedules/${id}:backfill`, { from: time, through: time, overlap: 'allowAll' });
  const { ledger } = await call('GET', `schedules/${id}`);
  return (ledger as { jobId: string; origin: string }[]).findLast(({ origin }) => origin === 'backfill')?.jobId ?? '';
}

beforeAll(async () => {
  bench = await HttpBench.start();
  const tokenFor = async (...queues: string[]) => {
    const { token } = await call('POST', 'tokens', { role: 'submitter', queues });
    return { authorization: `Bearer ${String(token)}` };
  };
  salesToken = await tokenFor('sales');
  reportsToken = await tokenFor('reports');
});

afterAll(() => bench.stop());

describe('stranded runs', () => {
  const futureMs = Date.parse(FUTURE);
  const otherWeekday = (new Date(futureMs).getUTCDay() + 1) % 7;

  it.each([
    ['an earlier until', { endAtMs: futureMs - DAY_MS }, 'runs only until'],
    ['a later from', { startAtMs: futureMs + DAY_MS }, 'runs only from'],
    ['a timing without that day', { cron: `0 2 * * ${otherWeekday}` }, 'has no time on that day'],
  ])('%s is reported alike by the plan, the change and the explanation', async (_what, change, text) => {
    const { orders, report, upstream } = await pipeline();
    // Whether an edit leaves today incomplete would otherwise depend on the hour at which the test runs.
    for (const daysBefore of [30, 29]) await trigger(orders, addDays(FUTURE, -daysBefore));
    const runId = await trigger(report, FUTURE);
    expect(await reasonOf(runId)).toMatchObject({ code: 'scheduleRun' });
    const schedule = { ...upstream, ...change };
    const plan = await call('POST', 'definitions:plan', { definitions: [{ name: orders, schedule }] });
    const warnings = await warningsOf(set(orders, schedule));
    expect(plan).toMatchObject({ changes: [{ warnings }] });
    const reason = await reasonOf(runId);
    expect(reason).toMatchObject({ code: 'scheduleRunStalled', message: containing(text) });
    expect(warnings).toEqual([
      `run ${runId} will wait in vain for ${reason?.message.replace('it waits for ', '')}; ${reason?.remedy}`,
    ]);
    expect(await warningsOf(set(orders, schedule))).toEqual([]);
  });

  it('a change that leaves the awaited day its run gets no warning', async () => {
    const { orders, report, upstream } = await pipeline();
    await trigger(report, FUTURE);
    expect(await warningsOf(set(orders, { ...upstream, cron: '0 5 * * *', endAtMs: futureMs + DAY_MS }))).toEqual([]);
    await trigger(orders, FUTURE);
    expect(await warningsOf(call('POST', `schedules/${orders}:pause`, {}))).toEqual([]);
  });

  it('a pause names the waiting run, and says how to resume', async () => {
    const { orders, report } = await pipeline();
    const runId = await trigger(report, FUTURE);
    const warnings = await warningsOf(call('POST', `schedules/${orders}:pause`, {}));
    expect(warnings).toEqual([matching(`${runId}.*is paused.*synod schedule resume ${orders}`)]);
    expect(JSON.stringify(await call('GET', 'jobs:stuck'))).toContain(`${orders} is paused`);
  });

  it('a new holiday within a range is reported with the working days, and not to a token for other queues', async () => {
    const { orders, report } = await pipeline(DAILY, { daysBefore: 1, throughDaysBefore: 7 });
    const runId = await trigger(report, FUTURE);
    const holiday = addDays(FUTURE, -3);
    const spec = { weekdays: EVERY_DAY, except: [holiday] };
    const plan = (headers?: Headers) =>
      call('POST', 'definitions:plan', { definitions: [{ name: orders, workdays: spec }] }, headers);
    const warnings = [matching(`${runId}.*${holiday}.*day off`)];
    expect(await plan()).toMatchObject({ changes: [{ kind: 'workdays', warnings }] });
    expect(JSON.stringify(await plan(reportsToken))).not.toContain('day off');
    expect(await warningsOf(call('PUT', `workdays/${orders}`, { spec }))).toEqual(warnings);
    expect((await reasonOf(runId))?.message).toMatch(new RegExp(`${holiday}.*day off.*still open.*: 7`));
    expect(await reasonOf(runId, reportsToken)).toMatchObject({
      code: 'scheduleRunStalled',
      message: lacking('day off'),
    });
  });

  it('a timing that drops an open time of a day strands the runs that wait for that day', async () => {
    const { orders, report, upstream } = await pipeline(TWICE_A_DAY);
    await end(await backfillTime(orders, `${PAST}T02:00`), 'succeeded');
    await trigger(report, PAST);
    const warnings = await warningsOf(set(orders, { ...upstream, cron: '0 2,15 * * *' }));
    expect(warnings[0]).toMatch(/^run .*at 14:00 UTC, but the timing.*--missing/);
    const backfill = await call('POST', `schedules/${orders}:backfill`, { from: PAST, through: PAST, missing: true });
    expect(backfill).toMatchObject({ firstFiredMs: String(Date.parse(`${PAST}T14:00Z`)) });
  });

  it('deleting a former upstream names a few of the runs that keep waiting for it, even before their step begins', async () => {
    const { orders, report } = await pipeline();
    await set(report, waiting({ schedule: orders }, GATED.workflow.steps));
    const first = await trigger(report, PAST);
    for (let days = 1; days < 8; days += 1) await trigger(report, addDays(PAST, days));
    await call('DELETE', `schedules/${report}`);
    const warnings = await warningsOf(call('DELETE', `schedules/${orders}`));
    expect(warnings).toHaveLength(6);
    expect(warnings[0]).toMatch(`run ${first} will fail`);
    expect(warnings[5]).toMatch(/^further runs.*: 3;/);
  });

  it('a token learns only how many hidden runs and schedules wait, alike in every answer', async () => {
    const { orders, report } = await pipeline();
    await trigger(report, FUTURE);
    expect(await warningsOf(call('POST', `schedules/${orders}:pause`, {}, salesToken))).toEqual([
      `runs that your token can't read, which need ${orders} and will wait in vain: 1`,
    ]);
    expect(await call('GET', `schedules/${orders}/dependents`, undefined, salesToken)).toMatchObject({
      scheduleIds: [],
      hiddenSchedules: 1,
    });
    await expect(call('DELETE', `schedules/${orders}`, undefined, salesToken)).rejects.toThrow(
      "1 that your token can't read",
    );
  });
});

describe('explanations', () => {
  it('give the corrected retry for a run that has failed because its upstream was deleted', async () => {
    const { orders, report } = await pipeline();
    const runId = await trigger(report, PAST);
    await set(report, { job: GATED });
    await call('DELETE', `schedules/${orders}`);
    expect(await call('GET', `jobs/${runId}?wait=1m`)).toMatchObject({ state: 'failed' });
    expect(await call('GET', `jobs/${runId}/explain`)).toMatchObject({
      summary: containing(`synod workflow retry ${runId} --file FILE`),
    });
  });

  it('name the time of a day that has failed, with its run and the command that repeats it', async () => {
    const { orders, report } = await pipeline(TWICE_A_DAY);
    const early = await backfillTime(orders, `${PAST}T02:00`);
    const late = await backfillTime(orders, `${PAST}T14:00`);
    await end(late, 'failed');
    const runId = await trigger(report, PAST);
    expect(await reasonOf(runId)).toMatchObject({
      code: 'scheduleRunStalled',
      message: containing(`at 14:00 UTC, ${late}`),
      remedy: containing(`synod job retry ${late}`),
    });
    expect(JSON.stringify(await reasonOf(runId, reportsToken))).not.toMatch(new RegExp(`${early}|${late}|14:00`));
    await call('DELETE', `jobs/${late}`);
    expect((await reasonOf(runId))?.remedy).toContain(`backfill ${orders} --from ${PAST} --through ${PAST} --missing`);
  });

  it('advise no retry of a failed run that a keep policy has removed', async () => {
    const { orders, report } = await pipeline();
    await set(orders, { ...DAILY, job: { ...GATED, keep: { failed: { forMs: 0 } } } });
    const removed = await trigger(orders, PAST);
    await end(removed, 'failed');
    expect(await reasonOf(await trigger(report, PAST))).toMatchObject({
      message: containing(`${removed}, which has failed`),
      remedy: containing(`run that day again: synod schedule trigger ${orders} --date ${PAST}`),
    });
  });

  it('say why a step is held back after its wait has ended', async () => {
    const { orders, report } = await pipeline();
    const later = { name: 'later', job: { wait: {} }, needs: { input: 'succeeded', gate: 'succeeded' } };
    await set(report, waiting({ schedule: orders }, [], [...GATED.workflow.steps, later]));
    await end(await trigger(orders, PAST), 'succeeded');
    const runId = await trigger(report, PAST);
    const rerun = await trigger(orders, PAST);
    await call('POST', `jobs/${runId}.gate:signal`, {});
    expect((await reasonOf(runId))?.message).toMatch(new RegExp(`held back.*running again.*${rerun}`));
    await end(rerun, 'failed');
    const reason = {
      code: 'scheduleRunStalled',
      remedy: matching(`job retry ${rerun}.*signal ${runId}.input`),
    };
    expect(await reasonOf(runId)).toMatchObject(reason);
    expect(await reasonOf(`${runId}.later`)).toMatchObject(reason);
  });

  it('say why a finished run is outdated', async () => {
    const { orders, report } = await pipeline();
    await end(await trigger(orders, PAST), 'succeeded');
    const runId = await trigger(report, PAST);
    expect(await call('GET', `jobs/${runId}?wait=1m`)).toMatchObject({ state: 'succeeded' });
    await end(await trigger(orders, PAST), 'succeeded');
    const { summary } = await call('GET', `jobs/${runId}/explain`);
    expect(summary).toContain(`it is outdated: ${orders} of ${PAST} ran again`);
  });

  it('and timeouts deny no successful run that a deleted rerun has taken back', async () => {
    const { orders, report } = await pipeline();
    await end(await trigger(orders, PAST), 'succeeded');
    const rerun = await trigger(orders, PAST);
    await end(rerun, 'failed');
    await call('DELETE', `jobs/${rerun}`);
    expect((await reasonOf(await trigger(report, PAST)))?.message).toContain('even if that was deleted');
    await set(report, waiting({ schedule: orders, timeoutMs: 1 }));
    const timedOut = await call('GET', `jobs/${await trigger(report, PAST)}?wait=1m`);
    expect(timedOut).toMatchObject({ parts: { failure: containing('even if it was deleted') } });
  });

  it('say that a schedule which was created again has none of its former days', async () => {
    const { orders, report, upstream } = await pipeline();
    await end(await trigger(orders, PAST), 'succeeded');
    for (const id of [report, orders]) await call('DELETE', `schedules/${id}`);
    await set(orders, upstream);
    await set(report, waiting({ schedule: orders }));
    expect((await reasonOf(await trigger(report, PAST)))?.message).toContain('was created later');
    const backfill = await call('POST', `schedules/${orders}:backfill`, { from: PAST, through: PAST, missing: true });
    expect(backfill).toMatchObject({ fired: '1' });
  });
});

describe("runs that don't count", () => {
  const params = { region: 'us' };

  it('say so when they are triggered, copied, shown and explained, but only if a wait is concerned', async () => {
    const { orders, report } = await pipeline({ ...DAILY, params: REGION });
    const start = (values: object) => call('POST', `schedules/${orders}:trigger`, { date: PAST, params: values });
    const reason = containing('waits look only at runs with the default parameters');
    const { jobId, warnings } = await start(params);
    expect(warnings).toEqual([reason]);
    expect(await warningsOf(call('POST', `jobs/${String(jobId)}:resubmit`, {}))).toEqual([reason]);
    expect(await call('GET', `jobs/${String(jobId)}`)).toMatchObject({ notCounted: reason });
    expect(await call('GET', `jobs/${String(jobId)}/explain`)).toMatchObject({ summary: reason });
    expect(await warningsOf(start({ region: 'eu' }))).toEqual([]);
    await call('DELETE', `schedules/${report}`);
    expect(await warningsOf(start(params))).toEqual([]);
  });

  it('in a backfill are told that the wait for their own yesterday passes over a failure', async () => {
    const spec = { ...waiting({ schedule: 'balance', daysBefore: 1 }), cron: '0 2 * * *', params: REGION };
    await set('balance', spec);
    const backfill = call('POST', 'schedules/balance:backfill', { from: PAST, through: PAST, params });
    expect(await warningsOf(backfill)).toEqual([matching(/default parameters.*yesterday.*has failed/)]);
  });

  it('include a trigger of an awaited schedule with several times a day', async () => {
    const { orders } = await pipeline(TWICE_A_DAY);
    const { jobId, warnings } = await call('POST', `schedules/${orders}:trigger`, {});
    expect(warnings).toEqual([containing('several times')]);
    expect(await call('GET', `jobs/${String(jobId)}`)).toMatchObject({
      notCounted: containing('several times'),
    });
  });
});

it('the edit that makes a frequent schedule wait for a whole day gets a warning, whichever schedule it sets', async () => {
  const { orders, report, upstream } = await pipeline();
  const frequent = { ...waiting({ schedule: orders }), cron: '0 3,15 1 1 *' };
  const warning = containing(`step input of the schedule ${report} waits for the whole day of ${orders}`);
  expect(await warningsOf(set(report, frequent))).toEqual([]);
  expect(await warningsOf(set(orders, { ...upstream, ...TWICE_A_DAY }))).toContainEqual(warning);
  expect(await warningsOf(set(report, { ...frequent, cron: '0 4,16 1 1 *' }))).toEqual([warning]);
  expect(await warningsOf(set(orders, { ...upstream, cron: '0 1,13 * * *' }, salesToken))).not.toContainEqual(
    containing(report),
  );
});
