import type { Writable } from 'node:stream';
import type { ServerReadableStream } from '@grpc/grpc-js';
import { clientStream, invalidArgument, messagesOf, serverStream, unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import {
  OUTPUTS_MAX_BYTES,
  VALUE_BATCH_MAX_BYTES,
  VALUE_BATCH_MAX_VALUES,
  VALUE_CHUNK_MAX_BYTES,
  VALUE_MAX_BYTES,
} from '@synod/wire';
import { ADMIN, READ, SUBMIT_MANY, RUN_ATTEMPT } from '../../api/access/permissions.js';
import { defineRpcs } from '../../api/rpc.js';
import type { Adopted } from './adopt-store.js';
import { Pace } from './transfers.js';
import type { TransferModules } from './transfers.js';
import type { ValueDownloads, ValueSink } from './value-downloads.js';
import type { ValuePermissions } from './value-permissions.js';
import { downloadRoutes, uploadRoute, VALUES_TAG } from './value-routes.js';
import type { DownloadValue, UploadValue } from './value-routes.js';
import type { ValueUploads } from './value-uploads.js';

export interface ValueRpcModules extends TransferModules {
  readonly permissions: ValuePermissions;
  readonly uploads: ValueUploads;
  readonly downloads: ValueDownloads;
  readonly adopt: (call: CallContext) => Promise<Adopted>;
}

/** The RPCs of ValueService. */
export function valueRpcs(modules: ValueRpcModules) {
  const { permissions, uploads, downloads } = modules;
  const upload: UploadValue = (given, call) => {
    checkSize(given.sizeBytes, 1, VALUE_MAX_BYTES);
    return uploads.receive(given, call);
  };
  const download: DownloadValue = async (request, call, sink) => {
    await permissions.checkReader(request, call);
    await downloads.send(request.sha256, call, sink);
  };
  return defineRpcs({
    uploadValue: {
      permission: SUBMIT_MANY,
      http: (tools) => uploadRoute(tools, upload),
      handler: clientStream(async (stream, call) => {
        const { first, chunks } = await openUpload(stream, new Pace(call, modules));
        return upload({ sizeBytes: Number(first.sizeBytes), chunks }, call);
      }),
    },

    uploadValues: {
      permission: SUBMIT_MANY,
      http: {
        method: 'POST',
        path: '/v1/values:batch',
        tag: VALUES_TAG,
        summary: 'Upload many small payloads',
        bodyRequired: true,
        example: { values: ['Im9uZSI=', 'InR3byI='] },
        problems: [409],
      },
      handler: unary(async ({ values }, call) => {
        checkBatch(
          'values',
          values.map(({ length }) => length),
        );
        return { values: await uploads.receiveMany(values, call) };
      }),
    },

    downloadValue: {
      permission: READ,
      http: (tools) => downloadRoutes(tools, download),
      handler: serverStream((request, stream, call) => download(request, call, sinkOf(stream))),
    },

    uploadAttemptValue: {
      permission: RUN_ATTEMPT,
      handler: clientStream(async (stream, call) => {
        const pace = new Pace(call, modules);
        const { first, chunks } = await openUpload(stream, pace);
        const sizeBytes = Number(first.sizeBytes);
        checkSize(sizeBytes, 0, OUTPUTS_MAX_BYTES);
        const { spec } = await permissions.heldAttempt(first, call);
        const given = { sizeBytes, chunks, queue: spec.queue };
        if (first.valueSizes.length === 0) return uploads.receive(given, call);
        const batchBytes = checkBatch('value_sizes', first.valueSizes);
        checkSize(sizeBytes, batchBytes, batchBytes);
        return uploads.receiveBatch(given, first.valueSizes, pace, call);
      }),
    },

    downloadAttemptValue: {
      permission: RUN_ATTEMPT,
      handler: serverStream(async (request, stream, call) => {
        await permissions.checkAttemptReader(request, request.sha256, call);
        await downloads.send(request.sha256, call, sinkOf(stream));
      }),
    },

    adoptValueStore: {
      permission: ADMIN,
      http: {
        method: 'POST',
        path: '/v1/values:adoptStore',
        tag: VALUES_TAG,
        summary: 'Declare that no other cluster uses the value store',
        problems: [409],
      },
      handler: unary((_request, call) => modules.adopt(call)),
    },
  });
}

/** Waits for the first message of an upload, and returns it with the data of all messages. */
async function openUpload<Message extends { readonly data: Uint8Array }, Response>(
  stream: ServerReadableStream<Message, Response>,
  pace: Pace,
): Promise<{ readonly first: Message; readonly chunks: AsyncIterable<Uint8Array> }> {
  // grpc-js would read 16 messages ahead, which is up to 16 MiB for each upload, and has no option for that.
  (stream as unknown as { _readableState: { highWaterMark: number } })._readableState.highWaterMark = 1;
  const messages = messagesOf<Message>(stream);
  const next = await pace.waitFor(messages.next());
  if (next.done === true) throw invalidArgument([{ field: 'size_bytes', description: 'is missing' }]);
  const first = next.value;
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield dataOf(first);
    for await (const message of messages) yield dataOf(message);
  }
  return { first, chunks: chunks() };
}

function dataOf({ data }: { readonly data: Uint8Array }): Uint8Array {
  if (data.length <= VALUE_CHUNK_MAX_BYTES) return data;
  throw invalidArgument([{ field: 'data', description: `may have at most ${VALUE_CHUNK_MAX_BYTES} bytes a message` }]);
}

function checkSize(sizeBytes: number, minBytes: number, maxBytes: number): void {
  if (sizeBytes >= minBytes && sizeBytes <= maxBytes) return;
  throw invalidArgument([
    { field: 'size_bytes', description: `must be from ${minBytes} to ${maxBytes}, not ${sizeBytes}` },
  ]);
}

/** Checks the sizes of a batch's values, and returns their sum. */
function checkBatch(field: string, sizes: readonly number[]): number {
  const refusal = (description: string) => invalidArgument([{ field, description }]);
  if (sizes.length < 1 || sizes.length > VALUE_BATCH_MAX_VALUES) {
    throw refusal(`must have from 1 to ${VALUE_BATCH_MAX_VALUES} entries, not ${sizes.length}`);
  }
  if (sizes.includes(0)) throw refusal('must not have an empty entry');
  const sizeBytes = sizes.reduce((sum, size) => sum + size, 0);
  if (sizeBytes > VALUE_BATCH_MAX_BYTES) {
    throw refusal(`have ${sizeBytes} bytes together; at most ${VALUE_BATCH_MAX_BYTES} are allowed: send fewer at once`);
  }
  return sizeBytes;
}

/** Waits for each message to be sent, so that the stream doesn't queue any. */
function sinkOf(stream: Writable): ValueSink {
  return { write: (data) => new Promise((resolve) => stream.write({ data }, () => resolve())) };
}
