import { IDEMPOTENCY_KEY_MAX_CHARACTERS, SUBMIT_MAX_JOBS } from '@synod/wire';
import type { WireSubmitJobResponse, WireSubmitJobsResponse } from '@synod/wire';
import { bytesFromJsonInSlices, wireFromJsonInSlices } from '../../api/http/message-json.js';
import type { JsonSchema } from '../../api/http/message-schemas.js';
import { JOBS_BODY_MAX_BYTES } from '../../api/http/route.js';
import type { Route, RouteAnswer, RouteInput } from '../../api/http/route.js';
import type { RouteTools } from '../../api/rpc.js';

const TEXT: JsonSchema = { type: 'string' };
const HANDLER_CONFLICT: JsonSchema = {
  type: 'object',
  description: 'Present if a uniqueKey merged the jobs of two different handlers. It describes the first such merge.',
  properties: { uniqueKey: TEXT, handler: TEXT, pendingHandler: TEXT, replaced: { type: 'boolean' } },
};
const WARNING: JsonSchema = {
  type: 'string',
  description: 'Present if a workflow has more items than it can keep results for.',
};
const SUBMITTED_ONE: JsonSchema = {
  type: 'object',
  properties: {
    jobId: { type: 'string' },
    replayed: { type: 'boolean' },
    duplicate: { type: 'boolean', description: 'Present if the job was merged into one with the same uniqueKey.' },
    handlerConflict: HANDLER_CONFLICT,
    warning: WARNING,
  },
  required: ['jobId', 'replayed'],
};
const SUBMITTED_MANY: JsonSchema = {
  type: 'object',
  properties: {
    jobIds: { type: 'array', items: { type: 'string' } },
    replayed: { type: 'boolean' },
    duplicates: {
      type: 'array',
      items: { type: 'integer' },
      description: 'The positions, from 0, of the jobs that were merged into one with the same uniqueKey, if any.',
    },
    handlerConflict: HANDLER_CONFLICT,
    warning: WARNING,
  },
  required: ['jobIds', 'replayed'],
};

/** The route for `POST /v1/jobs`. The body is either a single job or a list of jobs that are submitted atomically. */
export function submitRoute({ schemas, call }: RouteTools): Route {
  const spec = schemas.inRequest('JobSpec');
  const several = {
    type: 'object',
    description: 'Several jobs that are submitted atomically: all of them or none.',
    properties: { jobs: { type: 'array', items: spec, minItems: 1, maxItems: SUBMIT_MAX_JOBS } },
    required: ['jobs'],
    additionalProperties: false,
  };
  const { description: keyDescription, ...key } = schemas.property('SubmitJobRequest', 'idempotencyKey');
  const { description: lifetimeDescription, ...lifetime } = schemas.property(
    'SubmitJobRequest',
    'idempotencyKeyLifetimeMs',
  );
  const location = { description: 'The URL of the job, if a single job was submitted.', schema: { type: 'string' } };
  const content = { 'application/json': { anyOf: [SUBMITTED_ONE, SUBMITTED_MANY] } };
  return {
    method: 'POST',
    path: '/v1/jobs',
    operationId: 'submitJobs',
    tag: 'jobs',
    summary: 'Submit a job, or several together',
    description:
      'The body is one job, or {"jobs": […]} to submit several atomically. The response is sent once a majority of the coordinators has the submission on disk. ' +
      'With an Idempotency-Key the request can be repeated safely: the same key with the same jobs returns the first response again, with status 200.',
    headers: {
      'Idempotency-Key': { schema: { ...key, maxLength: IDEMPOTENCY_KEY_MAX_CHARACTERS }, ...textOf(keyDescription) },
      'Idempotency-Key-Lifetime-Ms': { schema: lifetime, ...textOf(lifetimeDescription) },
      'Synod-Submitter': { schema: TEXT, description: 'Who submits the job, such as anna@web1. Stored with the job.' },
      'Synod-File': { schema: TEXT, description: 'The file that defines the job. Stored with the job.' },
    },
    body: {
      schema: { anyOf: [spec, several] },
      formOf: (body) => (isSeveral(body) ? 1 : 0),
      example: { exec: { command: 'echo', args: ['hello'] } },
      required: true,
      maxBytes: JOBS_BODY_MAX_BYTES,
    },
    responses: {
      201: { description: 'Submitted.', content, headers: { Location: location } },
      200: {
        description:
          'An earlier request had this Idempotency-Key; this is the response to that request. Or the single job was a duplicate.',
        content,
        headers: { Location: location },
      },
    },
    problems: [409, 429],
    fieldNames: (field) => {
      if (field.startsWith('idempotency_key_lifetime')) return 'Idempotency-Key-Lifetime-Ms';
      if (field.startsWith('idempotency_key')) return 'Idempotency-Key';
      if (field === 'submitter') return 'Synod-Submitter';
      if (field === 'file') return 'Synod-File';
      return field.replace(/^specs\b/, 'jobs').replace(/^spec(?:\.|$)/, '');
    },
    handle: (input) => submit(call, input),
  };
}

function isSeveral(body: unknown): boolean {
  return Object.hasOwn(body as object, 'jobs');
}

function textOf(description: unknown): { readonly description?: string } {
  return typeof description === 'string' ? { description } : {};
}

/** The responses of both RPCs hold only strings, booleans and small numbers, so they need no conversion to JSON. */
async function submit(call: RouteTools['call'], input: RouteInput): Promise<RouteAnswer> {
  const { headers, body } = input;
  const key = {
    idempotencyKey: headers['Idempotency-Key'],
    idempotencyKeyLifetimeMs: headers['Idempotency-Key-Lifetime-Ms'],
    submitter: headers['Synod-Submitter'],
    file: headers['Synod-File'],
  };
  if (isSeveral(body)) {
    const request = await bytesFromJsonInSlices('SubmitJobsRequest', { specs: body['jobs'], ...key });
    const json = (await call('submitJobs', request, input)) as WireSubmitJobsResponse;
    return { status: json.replayed ? 200 : 201, json };
  }
  const request = await wireFromJsonInSlices('SubmitJobRequest', { spec: body, ...key });
  const json = (await call('submitJob', request, input)) as WireSubmitJobResponse;
  const location = `/v1/jobs/${encodeURIComponent(json.jobId)}`;
  return { status: json.replayed || json.duplicate ? 200 : 201, json, headers: { location } };
}
