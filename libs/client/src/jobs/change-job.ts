import { callUnary } from '@synod/rpc';
import { PAYLOAD_MAX_BYTES } from '@synod/wire';
import type { CallOptions, Calls } from '../connection/calls.js';
import { checked, invalid } from '../convert/checks.js';
import { detachLargePayloads, refOf } from '../stored-values/large-payloads.js';
import { uploadPayloads } from '../stored-values/transfers.js';
import { inputText } from '../values/write-json.js';
import { getJob } from './jobs.js';

export interface JobChange {
  readonly priority?: number;
  readonly queue?: string;
  /** The new delay, counted from now. It replaces the job's start time or the wait for its next retry. 0 ends the wait. */
  readonly delayMs?: number;
  /** The handler's new payload, as bytes. A large one goes to the value store, and a secret one stays secret. */
  readonly payload?: Uint8Array;
  /** The handler's new payload, as a value that is sent as JSON. */
  readonly json?: unknown;
  /** Empties the job's journal, so that its durable steps run again. A job that has any needs this for a new payload. */
  readonly fresh?: boolean;
  /** With its `context.fencingToken`, a running handler can change the payload for its job's later attempts. */
  readonly fencingToken?: string;
  /** Makes an unfinished job give up its unique key, so that the next submission with that key adds a job. */
  readonly releaseKey?: boolean;
  /** Removes the output of the job's finished attempts. Their results, messages and progress values stay. */
  readonly clearOutput?: boolean;
  /** With `clearOutput`, what attempts have as their output from now on, such as the lines that are to stay. */
  readonly keptOutput?: readonly {
    readonly attempt: number;
    readonly stdout?: Uint8Array;
    readonly stderr?: Uint8Array;
  }[];
  /** If set, the call rejects with `aborted` unless the job has this revision. */
  readonly ifRevision?: number;
}

export async function changeJob(calls: Calls, jobId: string, change: CallOptions & JobChange): Promise<void> {
  const {
    ifRevision = 0,
    priority,
    queue,
    delayMs,
    payload,
    json,
    fresh,
    fencingToken,
    releaseKey,
    clearOutput,
    keptOutput,
    ...options
  } = change;
  checked('ChangeJobRequest', { priority, delayMs, ifRevision, keptOutput });
  if (fencingToken !== undefined && !/^\d{1,20}$/.test(fencingToken))
    throw invalid('fencingToken', 'is not a fencing token: give context.fencingToken');
  const bytes = payloadBytes(payload, json);
  const request = {
    jobId,
    ifRevision,
    ...(priority !== undefined && { priority }),
    queue: queue ?? '',
    ...(delayMs !== undefined && { delayMs }),
    ...(bytes && (await inlineOrUpload(calls, jobId, bytes, options))),
    ...(fresh && { fresh }),
    ...(releaseKey && { releaseKey }),
    ...(clearOutput && { clearOutput }),
    ...(keptOutput && { keptOutput: [...keptOutput] }),
    ...(fencingToken && { fencingToken }),
  };
  await calls.change(({ jobs }, once) => callUnary(jobs, 'changeJob', request, once), options);
}

function payloadBytes(payload: Uint8Array | undefined, json: unknown): Uint8Array | undefined {
  // The job's payload may be secret, so no error quotes the new one.
  if (payload === undefined) return json === undefined ? undefined : Buffer.from(inputText(json, 'json', true));
  if (json !== undefined) throw invalid('json', 'excludes `payload`: give one of them');
  if (!ArrayBuffer.isView(payload)) throw invalid('payload', 'takes bytes: give any other value as `json`');
  // The request is sent later, and the caller may reuse its buffer.
  return Buffer.from(new Uint8Array(payload.buffer, payload.byteOffset, payload.byteLength));
}

/** Reads the job before an upload, because a secret payload must never reach the value store. */
async function inlineOrUpload(calls: Calls, jobId: string, payload: Uint8Array, options: CallOptions) {
  if (payload.length <= PAYLOAD_MAX_BYTES) return { payload };
  const { spec } = await getJob(calls, jobId, options);
  if (spec.handler === undefined) throw invalid('payload', `is given for job ${jobId}, which has no handler`);
  const { handler, secretPayload = false } = spec.handler;
  await uploadPayloads(calls, detachLargePayloads([{ handler: { handler, secretPayload, payload } }]), options);
  return { payloadRef: refOf(payload) };
}
