import { context, propagation, SpanStatusCode, trace } from '@opentelemetry/api';
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import { traceAttempts, traceSubmissions } from './opentelemetry.js';
import { TestClient } from './testing.js';
import { collectWarnings } from './values/warnings.spec-support.js';
import { defineHandler } from './worker/handlers/define-handler.js';
import { workflow } from './specs/workflow.js';

const warnings = collectWarnings();
const exporter = new InMemorySpanExporter();
const tracer = trace.getTracer('test');
const work = defineHandler<unknown, unknown>('work', { queue: 'q' });

beforeAll(() => new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register());
beforeEach(() => exporter.reset());
afterAll(() => {
  trace.disable();
  context.disable();
  propagation.disable();
});

function clientWith(implementation: Parameters<typeof work.handler>[0]): TestClient {
  const handlers = [work.handler(implementation)];
  return new TestClient({ handlers, middleware: [traceAttempts], submitMiddleware: [traceSubmissions] });
}

function inRequest<Result>(run: () => Promise<Result>): Promise<Result> {
  return tracer.startActiveSpan('request', (span) => run().finally(() => span.end()));
}

/** Describes each span as `PARENT > NAME`, where `?` is a parent that was never exported. */
function edges(): string[] {
  const spans = exporter.getFinishedSpans();
  const names = new Map(spans.map((span) => [span.spanContext().spanId, span.name]));
  return spans
    .map(({ name, parentSpanContext: parent }) => (parent ? `${names.get(parent.spanId) ?? '?'} > ${name}` : name))
    .sort();
}

describe('OpenTelemetry', () => {
  it('has one trace from a request into the steps of a workflow', async () => {
    const client = clientWith(() => tracer.startSpan('query').end());
    const flow = workflow().step('only', work.job());
    await inRequest(async () => client.wait((await client.submit(flow.job())).jobId));
    expect(edges()).toEqual(['process work > query', 'request', 'request > send q', 'send q > process work']);
  });

  it('gives each span the attributes that the messaging conventions require', async () => {
    await clientWith(() => undefined).run(work.job());
    for (const [name, operation] of [
      ['send q', 'send'],
      ['process work', 'process'],
    ]) {
      const attributes = exporter.getFinishedSpans().find((span) => span.name === name)?.attributes;
      expect(attributes).toMatchObject({
        'messaging.system': 'synod',
        'messaging.operation.name': operation,
        'messaging.operation.type': operation,
        'messaging.destination.name': 'q',
      });
      expect(attributes?.['error.type']).toBeUndefined();
    }
  });

  it('names the type of the error on the span of a failed submission', async () => {
    await expect(clientWith(() => undefined).submit(work.job(null, { priority: 0.5 }))).rejects.toThrow();
    const [span] = exporter.getFinishedSpans();
    expect(span?.attributes).toMatchObject({ 'messaging.operation.name': 'send', 'error.type': 'SynodClientError' });
  });

  it('records a failure as an error, but not a snooze, and keeps a secret payload out', async () => {
    const client = clientWith(({ attempt, snooze }) => (attempt === 1 ? snooze(0) : Promise.reject(new Error('hush'))));
    await expect(client.run(work.job())).rejects.toThrow();
    await expect(client.run({ handler: { handler: 'work', secretPayload: true } })).rejects.toThrow();
    const attempts = exporter.getFinishedSpans().filter(({ name }) => name === 'process work');
    expect(attempts.map(({ status, events }) => [status.code, events.length])).toEqual([
      [SpanStatusCode.UNSET, 0],
      [SpanStatusCode.ERROR, 1],
      [SpanStatusCode.UNSET, 0],
      [SpanStatusCode.ERROR, 0],
    ]);
  });

  it('records the error for which a handler has asked for a retry', async () => {
    const client = clientWith(({ attempt, retry }) => attempt === 1 && retry(0, new RangeError('busy')));
    await client.run(work.job());
    const first = exporter.getFinishedSpans().find(({ name }) => name === 'process work');
    expect(first?.attributes['error.type']).toBe('RangeError');
  });

  it('hands on as much baggage as fits a label', async () => {
    const client = clientWith(() => propagation.getActiveBaggage()?.getAllEntries());
    const baggage = propagation.createBaggage({ user: { value: '7' }, long: { value: 'x'.repeat(300) } });
    const running = context.with(propagation.setBaggage(context.active(), baggage), () => client.run(work.job()));
    await expect(running).resolves.toEqual([['user', { value: '7' }]]);
  });

  it("starts a trace for each run of a schedule, even if the schedule's job was copied from a traced one", async () => {
    const client = clientWith(() => undefined);
    const { spec } = await inRequest(async () => client.wait((await client.submit(work.job())).jobId));
    expect(spec.labels).toHaveProperty('traceparent');
    exporter.reset();
    await inRequest(async () => {
      await client.schedules.set('hourly', { cron: '@hourly', job: spec });
      await client.wait((await client.schedules.trigger('hourly')).jobId ?? '');
    });
    expect(edges()).toEqual(['process work', 'request']);
    expect(warnings).toEqual([expect.stringContaining('SYNOD_LABEL_DROPPED')]);
  });
});
