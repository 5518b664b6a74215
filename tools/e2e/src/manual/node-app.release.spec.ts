import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { resultOf, type Job } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { installClient } from '../harness/client-package.js';
import { ownEnv } from '../harness/processes.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { killOnExit, LocalCluster, Receivers, ROOT, runToEnd, until, untilPasses } from '../index.js';

const EXAMPLE = join(ROOT, 'examples/node-app');
/** A folder from tools/matrix, with other versions of OpenTelemetry and Sentry and a monitoring.mjs for them. */
const OTHER_MONITORING = process.env['SYNOD_E2E_MONITORING'];

/** A worker with the example's monitoring, whose handlers leave errors uncaught. SIGUSR2 causes one outside any job. */
const CARELESS_WORKER = `
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { SynodWorker } from '@synod/client';
import { reportToSentry } from './src/sentry.mjs';

const throwLater = (error) => setImmediate(() => { throw error; });
const careless = (mistake) => async ({ signal }) => {
  mistake(signal);
  await once(signal, 'abort');
};
const handlers = {
  quote: ({ payload }) => { console.log(payload); throw new URIError(payload); },
  timer: careless(() => throwLater(new TypeError('in a timer'))),
  callback: careless(() => throwLater(new RangeError('in a callback'))),
  promise: careless(() => Promise.reject(new SyntaxError('in a promise'))),
  cancelled: careless((signal) => {
    setTimeout(2 ** 30, undefined, { signal });
    console.log('waiting');
  }),
};
const crash = new EvalError('the real crash');
process.on('SIGUSR2', () => (process.argv[2] === 'throws' ? throwLater(crash) : Promise.reject(crash)));
await new SynodWorker({ handlers, labels: { crash: process.argv[2] }, middleware: [reportToSentry] }).start();
`;

interface Manifest {
  readonly version: string;
  readonly scripts: Readonly<Record<string, string>>;
  readonly dependencies: Readonly<Record<string, string>>;
}

interface Span {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
  readonly links?: readonly { readonly traceId: string; readonly spanId: string }[];
}

interface SentryItem {
  readonly exception?: { readonly values: readonly { readonly type: string }[] };
  readonly tags?: Readonly<Record<string, string>>;
}

function manifestIn(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
}

/** Installs the built client, and links the example's other dependencies from this checkout. Returns the app's folder. */
async function install(): Promise<string> {
  const directory = createWorkDirectory('synod-node-app-');
  await installClient(directory);
  for (const [name, version] of Object.entries(manifestIn(OTHER_MONITORING ?? EXAMPLE).dependencies)) {
    const source = join(OTHER_MONITORING ?? ROOT, 'node_modules', name);
    const link = join(directory, 'node_modules', name);
    expect([name, manifestIn(source).version]).toEqual([name, version]);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(source, link);
  }
  const app = join(directory, 'app');
  for (const name of ['package.json', 'src', 'test']) cpSync(join(EXAMPLE, name), join(app, name), { recursive: true });
  if (OTHER_MONITORING !== undefined) cpSync(join(OTHER_MONITORING, 'monitoring.mjs'), join(app, 'src/monitoring.mjs'));
  return app;
}

/** The arguments for Node in one of the example's npm scripts. */
function argumentsOf(script: string): string[] {
  return (manifestIn(EXAMPLE).scripts[script] ?? '').split(' ').slice(1);
}

class Program {
  stdout = '';
  stderr = '';
  private readonly child: ChildProcess;
  private readonly closed: Promise<unknown[]>;

  constructor(args: readonly string[], cwd: string, env: NodeJS.ProcessEnv) {
    this.child = spawn(process.execPath, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
    killOnExit(this.child);
    this.child.stdout?.on('data', (data: Buffer) => (this.stdout += data.toString()));
    this.child.stderr?.on('data', (data: Buffer) => (this.stderr += data.toString()));
    this.closed = once(this.child, 'close');
  }

  /** Resolves with the exit status. */
  async end(signal: NodeJS.Signals): Promise<unknown> {
    this.child.kill(signal);
    const [status] = await this.closed;
    return status;
  }
}

describe('examples/node-app, with the client from its package', () => {
  const programs: Program[] = [];
  let app: string;
  /** Stands in for the mail service, the collector of traces and Sentry. */
  let services: Receivers;
  let cluster: LocalCluster;

  beforeAll(async () => {
    services = await Receivers.start();
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 0,
      coordinatorArgs: ['--otlp-endpoint', services.url],
    });
    app = await install();
  });

  afterEach(async () => {
    await Promise.all(programs.splice(0).map((program) => program.end('SIGKILL')));
    services.all.length = 0;
  });

  afterAll(async () => {
    await services.stop();
    await cluster.stop();
  });

  function start(args: readonly string[]): Program {
    const program = new Program(args, app, {
      ...ownEnv(),
      SYNOD_ADDRESS: cluster.addresses.join(),
      PORT: '0',
      MAIL_URL: `${services.url}/mail`,
      OTEL_EXPORTER_OTLP_ENDPOINT: services.url,
      SENTRY_DSN: `${services.url.replace('//', '//key@')}/1`,
    });
    programs.push(program);
    return program;
  }

  async function jobOf(orderId: string): Promise<Job> {
    return (await cluster.client.list({ uniqueKey: `invoice-${orderId}` }).next()).value as Job;
  }

  function spans(): Span[] {
    return services
      .with('/v1/traces', '')
      .flatMap(
        ({ body }) => (JSON.parse(body) as { resourceSpans: { scopeSpans: { spans: Span[] }[] }[] }).resourceSpans,
      )
      .flatMap(({ scopeSpans }) => scopeSpans.flatMap((scope) => scope.spans));
  }

  /** Describes the errors that Sentry has received. An envelope has one JSON value on each line. */
  function sentryErrors(): string[] {
    const envelopes = services.all.filter(({ to }) => to.startsWith('/api/1/envelope/'));
    const items = envelopes.flatMap(({ body }) => body.split('\n').filter((line) => line !== ''));
    return items
      .map((line) => JSON.parse(line) as SentryItem)
      .flatMap(({ exception, tags }) => exception?.values.map(({ type }) => `${type} in ${tags?.['synod.job']}`) ?? []);
  }

  it('passes its own tests', async () => {
    expect(await runToEnd(process.execPath, argumentsOf('test'), { cwd: app })).toMatchObject({ status: 0 });
  });

  it('can load the entry point for OpenTelemetry as CommonJS too', async () => {
    const code = "Object.keys(require('@synod/client/opentelemetry')).sort().join()";
    const loaded = await runToEnd(process.execPath, ['-p', code], { cwd: app });
    expect(loaded).toMatchObject({ status: 0, stdout: 'traceAttempts,traceSubmissions\n' });
  });

  it('runs its jobs in the trace of their request, and reports failures to Sentry, but no snooze or cancellation', async () => {
    services.answer = ({ to, body }) => {
      if (to !== '/mail') return 200;
      if (body.includes('flaky')) return services.with(to, 'flaky').length === 1 ? 503 : 200;
      if (body.includes('slow')) return new Promise(() => undefined);
      return body.includes('limited') ? 429 : 400;
    };
    const web = start(argumentsOf('web'));
    const worker = start(argumentsOf('worker'));
    const url = await until('the web server to listen', () => /^http\S+(?=\n)/.exec(web.stdout)?.[0]);
    const call = async (method: string, orderId: string): Promise<unknown> =>
      (await fetch(`${url}/orders/${orderId}/invoice`, { method })).json();

    for (const orderId of ['flaky', 'slow', 'limited', 'refused']) await call('POST', orderId);
    await services.first('/mail', 'slow');
    expect(await call('POST', 'slow')).toEqual({ duplicate: true });
    expect(await call('DELETE', 'slow')).toEqual({ cancelled: true });
    await untilPasses('each invoice to have its outcome', async () => {
      expect(await call('GET', 'flaky')).toEqual({ state: 'succeeded', attempts: ['failed', 'succeeded'] });
      expect(await call('GET', 'slow')).toMatchObject({ state: 'cancelled' });
      expect(await call('GET', 'limited')).toMatchObject({ attempts: expect.arrayContaining(['snoozed']) as unknown });
      expect(await call('GET', 'refused')).toEqual({ state: 'failed', attempts: ['failed'] });
    });
    const { jobId: reportId = '' } = await cluster.client.schedules.trigger('failed-invoices');
    const report = await cluster.client.wait(reportId);
    expect([resultOf(report), report.spec.labels?.['traceparent']]).toEqual([1, undefined]);
    // Both programs send their remaining spans and errors before they exit.
    expect(await Promise.all([web.end('SIGTERM'), worker.end('SIGTERM')])).toEqual([0, 0]);

    const refused = await jobOf('refused');
    const flaky = await jobOf('flaky');
    expect(sentryErrors().sort()).toEqual([`Error in ${flaky.jobId}`, `UnrecoverableError in ${refused.jobId}`]);
    const logged = worker.stderr.split('\n').filter((line) => line.includes('the invoice for order refused'));
    expect(logged.map((line) => JSON.parse(line) as unknown)).toMatchObject([{ jobId: refused.jobId }]);

    const [, traceId = ''] = flaky.spec.labels?.['traceparent']?.split('-') ?? [];
    await untilPasses("the coordinator's spans", () => {
      const trace = spans().filter((span) => span.traceId === traceId);
      const nameOf = (spanId: string | undefined) => trace.find((span) => span.spanId === spanId)?.name ?? '?';
      expect(
        trace.map(({ name, parentSpanId }) => (parentSpanId ? `${nameOf(parentSpanId)} > ${name}` : name)).sort(),
      ).toEqual([
        'POST',
        'POST > send mail',
        'job mail > attempt',
        'job mail > attempt',
        'send mail > job mail',
        'send mail > process send-invoice',
        'send mail > process send-invoice',
      ]);
      // A scheduled job has no submitter's trace, so only the link leads from its handler to the coordinator's spans.
      const linked = [
        ...trace.filter(({ name }) => name === 'process send-invoice'),
        ...spans().filter(({ name }) => name === 'process report-failures'),
      ];
      for (const { links: [link] = [] } of linked) {
        expect(spans()).toContainEqual(
          expect.objectContaining({ name: 'attempt', traceId: link?.traceId, spanId: link?.spanId }),
        );
      }
      expect(linked.length).toBeGreaterThanOrEqual(3);
    });
  });

  it.each(['throws', 'rejects'])(
    'reports each uncaught error of a handler to Sentry, and then crashes when code outside any job %s',
    async (how) => {
      const { client } = cluster;
      const submit = async (handler: string) =>
        (await client.submit({ handler: { handler }, workerLabels: { crash: how }, waitForWorker: true })).jobId;
      writeFileSync(join(app, 'careless.mjs'), CARELESS_WORKER);
      const worker = start(['--import', './src/monitoring.mjs', 'careless.mjs', how]);

      const expected = ['EvalError in undefined'];
      for (const [handler, errorType] of Object.entries({
        timer: 'TypeError',
        callback: 'RangeError',
        promise: 'SyntaxError',
      })) {
        const jobId = await submit(handler);
        expect((await client.wait(jobId, { timeoutMs: HANG_LIMIT_MS })).attempts).toMatchObject([{ errorType }]);
        expected.push(`${errorType} in ${jobId}`);
      }
      const cancelled = await submit('cancelled');
      await until('the handler to wait', () => worker.stdout.includes('waiting') || undefined);
      await client.cancel(cancelled);
      await client.wait(cancelled, { timeoutMs: HANG_LIMIT_MS });

      expect(await worker.end('SIGUSR2')).toBe(1);
      expect(worker.stderr).toContain('EvalError: the real crash');
      expect(sentryErrors().sort()).toEqual(expected.sort());
    },
  );

  it('gives Sentry the type of an error, but nothing of a secret payload', async () => {
    writeFileSync(join(app, 'careless.mjs'), CARELESS_WORKER);
    start(['--import', './src/monitoring.mjs', 'careless.mjs', 'never']);
    const handler = { handler: 'quote', json: 'open sesame', secretPayload: true };
    const { jobId } = await cluster.client.submit({ handler, workerLabels: { crash: 'never' }, waitForWorker: true });
    await until('the error to be reported', () => sentryErrors().includes(`URIError in ${jobId}`) || undefined);
    expect(services.all.filter(({ body }) => body.includes('sesame'))).toEqual([]);
  });
});
