import type { LogFields } from '@synod/base';
import { VirtualClock } from '@synod/testkit';
import { advance, aFinishedJob, quiet, settled } from '../../testing/basics.spec-support.js';
import { TraceExport } from './trace-export.js';

type Reply = (signal: AbortSignal) => Promise<Response>;

function status(code: number, headers: Record<string, string> = {}): Reply {
  return async () => new Response('', { status: code, headers });
}

function success(body: string): Reply {
  return async () => new Response(body);
}

const lostConnection: Reply = () => Promise.reject(new TypeError('fetch failed'));
const noResponse: Reply = (signal) =>
  new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(new Error('aborted'))));

/** The random number that leaves a wait at its full length. */
const NO_JITTER = 2 ** 32;

/** A leader whose collector gives these replies, and then accepts everything. Each finished job has one span. */
function aLeader(replies: Reply[], randomUint32 = NO_JITTER) {
  const clock = new VirtualClock();
  const requests: { atMs: number; spanIds: string[]; signal: AbortSignal }[] = [];
  jest.spyOn(globalThis, 'fetch').mockImplementation((_url, init) => {
    const { body, signal } = init as { body: string; signal: AbortSignal };
    requests.push({ atMs: clock.nowMs, spanIds: body.match(/(?<="spanId":")\w+/g) ?? [], signal });
    return (replies.shift() ?? success('{}'))(signal);
  });
  const warnings: LogFields[] = [];
  const traces = new TraceExport('http://collector.test', {
    clusterId: 'test',
    view: { job: () => undefined },
    clock,
    timers: clock,
    random: { nextUint32: () => randomUint32 },
    logger: { ...quiet, warn: (fields) => warnings.push(fields) },
  });
  const dropped: Record<string, number> = {};
  traces.registerMetrics({
    counter: () => ({
      add: (amount = 1, { reason = '' } = {}) => {
        if (amount > 0) dropped[reason] = (dropped[reason] ?? 0) + amount;
      },
    }),
  });
  let slot = 0;
  const lead = () => traces.loops.forEach((loop) => loop.lead());
  lead();
  return {
    requests,
    warnings,
    dropped,
    lead,
    stepDown: () => {
      traces.loops.forEach((loop) => loop.yield());
      traces.onLeadershipLost();
    },
    finishJobs: (count: number) => {
      traces.ended(Array.from({ length: count }, () => aFinishedJob((slot += 1), { attempts: [] })));
    },
    pass: (durationMs: number, stepMs = 250) => advance(clock, durationMs, stepMs),
    waitsMs: () => requests.slice(1).map(({ atMs }, index) => atMs - (requests[index]?.atMs ?? 0)),
  };
}

afterEach(() => jest.restoreAllMocks());

describe('the export of traces', () => {
  it.each([
    ['status 429', status(429)],
    ['status 502', status(502)],
    ['status 503', status(503)],
    ['status 504', status(504)],
    ['a lost connection', lostConnection],
    ['a timeout', noResponse],
  ])('spans are sent again after %s, until they are accepted', async (_what, reply) => {
    const leader = aLeader([reply, reply]);
    leader.finishJobs(2);
    await leader.pass(60_000);
    const spanIds = leader.requests[0]?.spanIds;
    expect(spanIds).toHaveLength(2);
    expect(leader.requests).toMatchObject([{ spanIds }, { spanIds }, { spanIds }]);
    expect(leader.dropped).toEqual({});
    expect(leader.warnings).toHaveLength(1);
  });

  it.each([400, 401, 404, 408, 413, 500, 501])('status %d drops the spans, despite Retry-After', async (code) => {
    const leader = aLeader([status(code, { 'retry-after': '1' })]);
    leader.finishJobs(2);
    await leader.pass(60_000);
    expect(leader.requests).toHaveLength(1);
    expect(leader.dropped).toEqual({ rejected: 2 });
    expect(leader.warnings).toMatchObject([{ reason: 'rejected', error: `status ${code}` }]);
  });

  it.each([
    ['{"partialSuccess":{"rejectedSpans":"2","errorMessage":"too old"}}', { rejected: 2 }],
    ['{"partialSuccess":{"rejectedSpans":99}}', { rejected: 3 }],
    ['{"partialSuccess":{"errorMessage":"a warning"}}', {}],
    ['null', {}],
    ['OK', {}],
  ])('the success %s is not retried, and its rejected spans are counted', async (body, dropped) => {
    const leader = aLeader([success(body)]);
    leader.finishJobs(3);
    await leader.pass(60_000);
    expect(leader.requests).toHaveLength(1);
    expect(leader.dropped).toEqual(dropped);
  });

  it('spans that a login page answers are counted as rejected', async () => {
    const leader = aLeader([status(200, { 'content-type': 'text/html; charset=utf-8' })]);
    leader.finishJobs(3);
    await leader.pass(60_000);
    expect(leader.dropped).toEqual({ rejected: 3 });
  });

  it.each([
    [NO_JITTER, [1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000]],
    [2 ** 31, [750, 1_500, 3_000, 6_000, 12_000, 22_500, 22_500]],
  ])('the wait doubles up to a limit, and the random number %d shortens it', async (random, waitsMs) => {
    const leader = aLeader(Array<Reply>(waitsMs.length).fill(status(503)), random);
    leader.finishJobs(1);
    await leader.pass(120_000);
    expect(leader.waitsMs()).toEqual(waitsMs);
  });

  it('the wait is short again after a success', async () => {
    const leader = aLeader([status(503), status(503), success('{}'), status(503)]);
    leader.finishJobs(1_001);
    await leader.pass(60_000);
    expect(leader.waitsMs()).toEqual([1_000, 2_000, 1_000, 1_000]);
  });

  it.each([
    [{ 'retry-after': '90' }, 90_000],
    [{ 'retry-after': 'Mon, 04 Jan 2027 10:02:00 GMT', date: 'Mon, 04 Jan 2027 10:00:00 GMT' }, 120_000],
    [{ 'retry-after': '999999999' }, 3_600_000],
    [{ 'retry-after': '0' }, 1_000],
    [{ 'retry-after': 'soon' }, 1_000],
  ])('the headers %j delay the retry by %d ms, though more jobs finish', async (headers, waitMs) => {
    const leader = aLeader([status(429, headers)]);
    leader.finishJobs(1);
    await leader.pass(0);
    leader.finishJobs(1);
    await leader.pass(waitMs, waitMs / 10);
    expect(leader.waitsMs()).toEqual([waitMs]);
  });

  it('a full queue drops new spans, and the collector gets each waiting span when it is back', async () => {
    const leader = aLeader([status(503)]);
    leader.finishJobs(20_000);
    await leader.pass(0);
    leader.finishJobs(5);
    await leader.pass(60_000);
    const [refused, ...accepted] = leader.requests.map(({ spanIds }) => spanIds);
    expect(accepted[0]).toEqual(refused);
    expect(accepted.flat()).toHaveLength(20_000);
    expect(new Set(accepted.flat()).size).toBe(20_000);
    expect(leader.dropped).toEqual({ queueFull: 5 });
    expect(leader.warnings).toMatchObject([{ error: 'status 503' }, { reason: 'queueFull' }]);
  });

  it.each([
    ['a request', noResponse],
    ['the wait for a retry', status(503, { 'retry-after': '30' })],
  ])('a leader that stops during %s drops its spans at once, and sends only new ones later', async (_when, reply) => {
    const leader = aLeader([reply]);
    leader.finishJobs(2);
    await settled();
    leader.stepDown();
    expect(leader.requests[0]?.signal.aborted).toBe(true);
    expect(leader.dropped).toEqual({ leadershipLost: 2 });
    expect(leader.warnings.at(-1)).toMatchObject({ reason: 'leadershipLost', spans: 2 });

    leader.lead();
    leader.finishJobs(1);
    await leader.pass(60_000);
    expect(leader.requests.map(({ spanIds }) => spanIds.length)).toEqual([2, 1]);
  });
});
