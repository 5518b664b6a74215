import { PassThrough } from 'node:stream';
import type { ValueRef } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { VALUE_MAX_BYTES } from '@synod/wire';
import type { WireDownloadValueRequest } from '@synod/wire';
import { jsonFromWire } from '../../api/http/message-json.js';
import { BYTES_SCHEMA, BYTES_TYPE } from '../../api/http/route.js';
import type { Route, RouteAnswer } from '../../api/http/route.js';
import type { RouteTools } from '../../api/rpc.js';
import type { ValueSink } from './value-downloads.js';
import type { Upload } from './value-uploads.js';

export const VALUES_TAG = 'values';

export type UploadValue = (upload: Upload, call: CallContext) => Promise<ValueRef>;
export type DownloadValue = (request: WireDownloadValueRequest, call: CallContext, sink: ValueSink) => Promise<void>;

/** The route for `POST /v1/values`, whose body is the value itself. */
export function uploadRoute({ schemas }: RouteTools, upload: UploadValue): Route {
  return {
    method: 'POST',
    path: '/v1/values',
    operationId: 'uploadValue',
    tag: VALUES_TAG,
    summary: 'Upload a large payload',
    description:
      'The body is the value itself, of up to 64 MiB and any media type, and needs a Content-Length. The caller may then give ' +
      'the answer as the `payloadRef` of jobs and schedules. The request can be repeated safely: equal content is kept only once.',
    rawBody: { mediaTypes: [BYTES_TYPE], maxBytes: VALUE_MAX_BYTES, isStreamed: true },
    responses: {
      200: { description: 'Stored.', content: { 'application/json': schemas.inResponse('UploadValueResponse') } },
    },
    problems: [409, 411, 429],
    async handle({ streamedBody, call }) {
      if (streamedBody === undefined) throw new TypeError('the body of an upload is streamed');
      return { status: 200, json: jsonFromWire('UploadValueResponse', await upload(streamedBody, call)) };
    },
  };
}

/** The routes that answer with a value of a job or of a schedule. */
export function downloadRoutes({ unaryRoute }: RouteTools, download: DownloadValue): Route[] {
  const routeOf = (owner: 'job' | 'schedule'): Route => ({
    ...unaryRoute({
      method: 'GET',
      path: `/v1/${owner}s/{${owner}Id}/values/{sha256}`,
      tag: VALUES_TAG,
      summary: `Download a value that a ${owner} names`,
      description:
        'A value of up to 64 MiB is verified before it is sent. If a larger one is damaged, the connection ends before its last byte.',
      inPath: [`${owner}Id`, 'sha256'],
      problems: [404, 409],
    }),
    responses: { 200: { description: 'The value.', content: { [BYTES_TYPE]: BYTES_SCHEMA } } },
    handle({ path: { jobId = '', scheduleId = '', sha256 = '' }, call }) {
      return streamedAnswer(call, (sink) => download({ jobId, scheduleId, sha256 }, call, sink));
    },
  });
  return [routeOf('job'), { ...routeOf('schedule'), operationId: 'downloadScheduleValue', rpc: 'downloadValue' }];
}

/** Resolves when the first chunk is ready, so that an error before it still gets a proper response. */
function streamedAnswer(call: CallContext, send: (sink: ValueSink) => Promise<void>): Promise<RouteAnswer> {
  return new Promise((resolve, reject) => {
    const chunks = new PassThrough();
    let hasBegun = false;
    const begin = (sizeBytes: number): void => {
      if (hasBegun) return;
      hasBegun = true;
      // A browser must save the value, and never show it as a page of the console's origin.
      const headers = { 'content-length': String(sizeBytes), 'content-disposition': 'attachment' };
      resolve({ status: 200, chunks, contentType: BYTES_TYPE, headers });
    };
    const write = (chunk: Uint8Array, totalBytes: number): Promise<void> => {
      begin(totalBytes);
      return new Promise((written) => chunks.write(chunk, () => written()));
    };
    send({ write, failsSilently: true }).then(
      () => {
        begin(0);
        chunks.end();
      },
      (error: Error) => {
        if (!hasBegun) return reject(error);
        call.fail(error);
        chunks.destroy();
      },
    );
  });
}
