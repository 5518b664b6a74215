import { Readable } from 'node:stream';
import { BUNDLE_LIMITS } from '@synod/bundles';
import type { WireDownloadBundleResponse } from '@synod/wire';
import { jsonFromWire } from '../../api/http/message-json.js';
import { BYTES_SCHEMA, BYTES_TYPE } from '../../api/http/route.js';
import type { Route } from '../../api/http/route.js';
import type { RouteTools } from '../../api/rpc.js';

const GZIP_TYPE = 'application/gzip';
const TAG = 'bundles';

/** The route for `POST /v1/bundles`, whose body is the archive itself. */
export function uploadRoute({ schemas, call }: RouteTools): Route {
  return {
    method: 'POST',
    path: '/v1/bundles',
    operationId: 'uploadBundle',
    tag: TAG,
    summary: 'Upload files for jobs',
    description:
      'The body is a gzipped tar archive. The caller may then name the returned sha256 in the `files` of jobs and schedules. ' +
      'The request can be repeated safely: content that the cluster has is not stored again.',
    rawBody: {
      mediaTypes: [GZIP_TYPE, 'application/x-gzip', BYTES_TYPE],
      // An archive that is somewhat too large is still read, so that the refusal can name its largest files.
      maxBytes: 2 * BUNDLE_LIMITS.maxArchiveBytes,
    },
    responses: {
      200: { description: 'Stored.', content: { 'application/json': schemas.inResponse('UploadBundleResponse') } },
    },
    problems: [409, 429],
    async handle(input) {
      const response = await call('uploadBundle', { archive: input.rawBody }, input);
      return { status: 200, json: jsonFromWire('UploadBundleResponse', response) };
    },
  };
}

/** The route for `GET /v1/bundles/{sha256}`, whose response is the archive itself. */
export function downloadRoute({ unaryRoute, call }: RouteTools): Route {
  return {
    ...unaryRoute({
      method: 'GET',
      path: '/v1/bundles/{sha256}',
      tag: TAG,
      summary: 'Download the files of a bundle',
      inPath: ['sha256'],
      problems: [404],
    }),
    responses: {
      200: {
        description: 'The gzipped tar archive.',
        content: { [GZIP_TYPE]: BYTES_SCHEMA, [BYTES_TYPE]: BYTES_SCHEMA },
      },
    },
    async handle(input) {
      const { archive } = (await call('downloadBundle', input.path, input)) as WireDownloadBundleResponse;
      return { status: 200, chunks: Readable.from([archive]), contentType: GZIP_TYPE };
    },
  };
}
