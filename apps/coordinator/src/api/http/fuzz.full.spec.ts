import { Ajv2020 } from 'ajv/dist/2020.js';
import type { ValidateFunction } from 'ajv/dist/2020.js';
import fc from 'fast-check';
import { expectCoverage, HANG_LIMIT_MS } from '@synod/testkit';
import { HttpBench } from '../../testing/http.spec-support.js';
import { operationsOf, RequestFuzzer } from '../../testing/http-fuzz.spec-support.js';
import type { FuzzedRequest, Operation } from '../../testing/http-fuzz.spec-support.js';
import type { OpenApiDocument } from './document.js';
import { PROBLEM_TYPE } from './problems.js';
import { SSE_TYPE } from './sse.js';

// This test runs the coordinator from its source, so the checker of job files has to come from the build.
jest.mock('../../features/job-files/checker-program.js', () => ({
  CHECKER_PROGRAM: `${__dirname}/../../../../../dist/apps/coordinator/job-file-checker.cjs`,
}));

/** How many random requests to send. For a longer run: `SYNOD_FUZZ_REQUESTS=5000 npx nx test-full coordinator -- fuzz` */
const REQUESTS = Number(process.env['SYNOD_FUZZ_REQUESTS'] ?? 1_500);

/**
 * How long to wait for a streaming API operation to respond. A stream may have nothing to send, so a timeout is not a
 * test failure.
 */
const STREAM_TIMEOUT_MS = 150;

const DAILY_SCHEDULE = { timing: { cron: { expression: '30 2 * * *' } }, job: { exec: { command: 'true' } } };
const LIMIT_PATH = '/v1/limits/customer';

/** Checks responses against the OpenAPI document. */
class ResponseChecker {
  private readonly operations: ReadonlyMap<string, Operation>;
  // Each of the hundreds of validators runs only a few times, so optimising them costs more than it saves.
  private readonly ajv = new Ajv2020({
    strict: false,
    validateSchema: false,
    inlineRefs: false,
    code: { optimize: false },
  });
  private readonly validators = new Map<string, ValidateFunction>();
  /** For each API operation, how many responses had each HTTP status code. */
  readonly seen = new Map<string, Map<number, number>>();

  constructor(document: OpenApiDocument) {
    this.operations = new Map(operationsOf(document).map(({ operation }) => [operation.operationId, operation]));
    this.ajv.addSchema(document, 'api');
  }

  check(request: FuzzedRequest, status: number, headers: Headers, text: string): void {
    const counts = this.seen.get(request.operationId) ?? new Map<number, number>();
    this.seen.set(request.operationId, counts.set(status, (counts.get(status) ?? 0) + 1));
    if (status >= 500 && status !== 503) throw new Error(`a bug: ${String(status)} ${text}`);
    if ((status === 503 || status === 429) && headers.get('retry-after') === null) throw new Error('no Retry-After');
    const response = this.operations.get(request.operationId)?.responses[String(status)];
    if (response === undefined)
      throw new Error(`${request.operationId} does not document status ${String(status)}: ${text}`);
    const type = (headers.get('content-type') ?? '').split(';')[0] ?? '';
    if (response.content?.[type] === undefined) throw new Error(`${request.operationId} does not document ${type}`);
    if (type !== 'application/json' && type !== PROBLEM_TYPE) return;
    const json = JSON.parse(text) as { readonly status?: number };
    const validate = this.validator(request, status, type);
    if (!validate(json))
      throw new Error(`the response does not match the document: ${this.ajv.errorsText(validate.errors)} in ${text}`);
    if (type === PROBLEM_TYPE && json.status !== status) throw new Error('the problem has another status');
  }

  private validator({ path, method }: FuzzedRequest, status: number, type: string): ValidateFunction {
    const parts = ['paths', path, method.toLowerCase(), 'responses', String(status), 'content', type, 'schema'];
    const pointer = parts.map((part) => encodeURIComponent(part.replaceAll('~', '~0').replaceAll('/', '~1'))).join('/');
    let validate = this.validators.get(pointer);
    if (validate === undefined) {
      validate = this.ajv.compile({ $ref: `api#/${pointer}` });
      this.validators.set(pointer, validate);
    }
    return validate;
  }
}

/** For each streaming API operation, how many requests the test has aborted because no response came in time. */
const abandoned = new Map<string, number>();

/**
 * How long to wait for a streaming API operation to respond. The test needs at least one response from every operation.
 * So until the first response, the wait doubles after each request that timed out.
 */
function streamTimeoutMs(operationId: string, checker: ResponseChecker): number {
  if (checker.seen.has(operationId)) return STREAM_TIMEOUT_MS;
  return Math.min(HANG_LIMIT_MS, STREAM_TIMEOUT_MS * 2 ** (abandoned.get(operationId) ?? 0));
}

async function send(bench: HttpBench, request: FuzzedRequest, checker: ResponseChecker): Promise<void> {
  const abort = new AbortController();
  const { method, headers, body, url } = request;
  const timeout = setTimeout(
    () => {
      abort.abort();
    },
    streamTimeoutMs(request.operationId, checker),
  );
  const isStream = request.operationId === 'watchEvents' || request.operationId === 'getJobLogs';
  if (!isStream) clearTimeout(timeout);
  try {
    const sent = { method, headers, signal: abort.signal, ...(body === undefined ? {} : { body }) };
    const response = await fetch(`${bench.url}${url}`, sent);
    const type = response.headers.get('content-type') ?? '';
    const text = type.startsWith(SSE_TYPE) ? '' : await response.text();
    checker.check(request, response.status, response.headers, text);
    if (type.startsWith(SSE_TYPE)) await response.body?.cancel();
  } catch (error) {
    // An abort is expected: the stream had produced no output before the timeout.
    if (!abort.signal.aborted) throw error;
    abandoned.set(request.operationId, (abandoned.get(request.operationId) ?? 0) + 1);
  } finally {
    clearTimeout(timeout);
  }
}

describe('fuzzed HTTP requests', () => {
  let bench: HttpBench;
  beforeAll(async () => {
    bench = await HttpBench.start();
  });
  afterAll(() => bench.stop());

  it(`${String(REQUESTS)} requests generated from the OpenAPI document: each response matches the document, and none is an internal error`, async () => {
    const document = await bench.document();
    const jobId = [await bench.submit(), await bench.submit({ handler: { handler: 'noop' }, delayMs: 3_600_000 })];
    const fuzzer = new RequestFuzzer(document, {
      jobId,
      jobIds: jobId,
      scheduleId: ['s1', 's2'],
      queue: ['q1', 'default'],
      name: ['customer'],
      limitKey: ['acme'],
      workerId: ['w1'],
      command: ['true'],
      expression: ['30 2 * * *'],
      timeZone: ['UTC'],
      everyMs: ['60000'],
      targetId: ['c1'],
      types: ['jobSubmitted'],
      exec: [{ command: 'true' }],
      timing: [{ interval: { everyMs: '60000' } }],
      job: [{ exec: { command: 'true' } }],
      settings: [{ maxRunning: 3 }],
    });
    const checker = new ResponseChecker(document);
    // Use an admin token, because some generated requests switch the cluster to requiring tokens.
    const authorization = `Bearer ${String((await bench.post('/v1/tokens', { role: 'admin' })).json?.['token'])}`;
    const property = fc.asyncProperty(fuzzer.requests(), async (request) => {
      // Random requests rarely create a schedule, and may delete it. Without one, its operations would all get a 404.
      const [schedulePath] = /^\/v1\/schedules\/s[12]\b/.exec(request.url) ?? [];
      if (schedulePath !== undefined)
        await bench.call('PUT', schedulePath, { spec: DAILY_SCHEDULE }, { authorization });
      // The same goes for a named limit.
      if (request.url.startsWith(LIMIT_PATH))
        await bench.call('PUT', LIMIT_PATH, { settings: { queues: ['q1'] } }, { authorization });
      await send(bench, { ...request, headers: { ...request.headers, authorization } }, checker);
    });
    await fc.assert(property, { numRuns: REQUESTS });
    // Check that the requests got past validation: most operations must have succeeded at least once.
    expectCoverage(() => {
      const done = [...checker.seen].filter(([, counts]) => [...counts.keys()].some((status) => status < 300));
      expect(checker.seen.size).toBe(operationsOf(document).length);
      expect(done.length).toBeGreaterThan(checker.seen.size / 2);
    });
  });
});
