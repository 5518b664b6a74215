import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { services } from '@synod/wire';
import { HttpBench } from '../../testing/http.spec-support.js';
import { operationsOf } from '../../testing/http-fuzz.spec-support.js';
import type { OpenApiDocument } from './document.js';

let document: OpenApiDocument;
let bench: HttpBench;

beforeAll(async () => {
  bench = await HttpBench.start();
  document = await bench.document();
});
afterAll(() => bench.stop());

/** The RPCs that have no HTTP route of their own, each with the reason. */
const WITHOUT_ROUTE = {
  submitJob: 'POST /v1/jobs serves both SubmitJob and SubmitJobs',
  submitStream: 'HTTP has no such streams: submit several at once',
  getMemberStatus: 'one coordinator’s part of GET /v1/cluster, for other coordinators',
  bootstrapToken: 'needs a file on the host of the coordinator: `synod token bootstrap` creates it',
  downloadAttemptBundle: 'for agents, which use gRPC',
  makeBackup: 'a stream of bytes: `synod cluster backup` writes them into a file',
};

describe('the OpenAPI document', () => {
  it('is valid OpenAPI 3.1, by a validator that knows nothing of Synod', () => {
    const folder = mkdtempSync(join(tmpdir(), 'synod-openapi-'));
    try {
      const file = join(folder, 'openapi.json');
      writeFileSync(file, JSON.stringify(document));
      const manifest = createRequire(__filename).resolve('@seriousme/openapi-schema-validator/package.json');
      const output = execFileSync(process.execPath, [join(dirname(manifest), 'bin/validate-api-cli.js'), file], {
        encoding: 'utf8',
      });
      expect(JSON.parse(output)).toMatchObject({ valid: true });
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });

  it('uploads and downloads are described as binary strings, which generators turn into files', () => {
    const bytes = { content: { 'application/octet-stream': { schema: { type: 'string', format: 'binary' } } } };
    const upload = { post: { requestBody: bytes } };
    const download = { get: { responses: { 200: bytes } } };
    expect(document.paths).toMatchObject({
      '/v1/values': upload,
      '/v1/bundles': upload,
      '/v1/bundles/{sha256}': download,
      '/v1/jobs/{jobId}/values/{sha256}': download,
      '/v1/schedules/{scheduleId}/values/{sha256}': download,
    });
  });

  it('has every method that clients have over gRPC', () => {
    const operations = new Set(operationsOf(document).map(({ operation }) => operation.operationId));
    const client = [
      'JobService',
      'LimitService',
      'QueueService',
      'WorkerService',
      'ScheduleService',
      'PlacementService',
      'ClusterService',
      'AccessService',
      'NotificationService',
      'BundleService',
      'DefinitionService',
      'SecretService',
      'SsoService',
    ];
    const methods = client.flatMap((name) => Object.keys(services[name as 'JobService'].service));
    const missing = methods
      .map((name) => `${name.charAt(0).toLowerCase()}${name.slice(1)}`)
      .filter((name) => !operations.has(name) && !(name in WITHOUT_ROUTE));
    expect(missing).toEqual([]);
  });

  it('gives each operation a summary and its responses, with all errors in the same format', () => {
    for (const { path, method, operation } of operationsOf(document)) {
      const { summary, responses } = operation as unknown as {
        readonly summary: string;
        readonly responses: Readonly<Record<string, { readonly description: string; readonly content: object }>>;
      };
      expect(`${method} ${path} ${summary}`).toMatch(/\S{3,} \S+ \S{2,}/);
      for (const [status, { description, content }] of Object.entries(responses)) {
        expect(description).not.toBe('');
        if (Number(status) >= 400 && !path.endsWith('z'))
          expect(Object.keys(content)).toEqual(['application/problem+json']);
      }
      expect(Object.keys(responses)).toEqual(expect.arrayContaining(['400', '500', '503']));
    }
  });

  it('has an example for each body that the server accepts unchanged', async () => {
    for (const { path, method, operation } of operationsOf(document)) {
      const body = operation.requestBody?.content['application/json'] as { readonly example?: unknown } | undefined;
      if (body === undefined) continue;
      const { status, text } = await bench.call(method, path.replace(/\{\w+\}/, 'some'), body.example);
      expect({ method, path, status, text }).not.toMatchObject({ status: 400 });
      if (operation.operationId === 'submitJobs') expect(status).toBe(201);
      // The example's provider is removed, so that the examples of signing in don't call its issuer.
      if (operation.operationId === 'setSso')
        expect((await bench.call(method, path, { disable: true })).status).toBe(200);
    }
  });

  it('has no conditional schemas, which type generators ignore', () => {
    const submit = operationsOf(document).find(({ operation }) => operation.operationId === 'submitJobs')?.operation;
    const { anyOf } = submit?.requestBody?.content['application/json']?.schema ?? {};
    expect(anyOf).toEqual([{ $ref: '#/components/schemas/JobSpec' }, expect.objectContaining({ required: ['jobs'] })]);
    expect(JSON.stringify(document)).not.toContain('"if":');
  });

  it('uses the JSON names of fields and enum values, not the protobuf names', () => {
    const texts = JSON.stringify(document);
    expect(texts).not.toMatch(/_UNSPECIFIED|INVALID_ARGUMENT|NOT_FOUND|FAILED_PRECONDITION|page_token|job_id/);
  });
});
