import { Readable } from 'node:stream';
import {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3ServiceException,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
import type { CompletedPart, ListObjectsV2CommandOutput, S3Client } from '@aws-sdk/client-s3';
import type { ProxySettings } from '@synod/outbound';
import type { S3Location } from './location.js';
import { regroup } from './regroup.js';
import { S3ClientSource } from './s3-client.js';
import { withTimeLimit } from './time-limit.js';
import type { TimeLimit } from './time-limit.js';
import { missing, unavailable, ValueStoreError } from './value-store.js';
import type { ByteRange, StoredObject, ValueStore } from './value-store.js';

/** The smallest part that S3 allows. A write holds one part in memory. */
const PART_BYTES = 5 * 1024 * 1024;
/** Completing an upload may take this many times as long as other requests, because some servers copy its parts. */
const COMPLETION_FACTOR = 10;
const REFUSED_CREDENTIALS = ['InvalidAccessKeyId', 'SignatureDoesNotMatch', 'ExpiredToken', 'InvalidToken'];
const FORBIDDEN = 403;

type Send<Result> = (client: S3Client, options: { readonly abortSignal: AbortSignal }) => Promise<Result>;

/** Keeps objects in a bucket of an S3-compatible server. */
export class S3Store implements ValueStore {
  private readonly clients: S3ClientSource;

  constructor(
    private readonly location: S3Location,
    private readonly limit: TimeLimit,
    proxy: ProxySettings | undefined,
  ) {
    this.clients = new S3ClientSource(proxy);
  }

  async create(): Promise<void> {
    // A prefix needs no creating.
  }

  async write(key: string, body: AsyncIterable<Uint8Array>, sizeBytes: number): Promise<void> {
    if (sizeBytes > PART_BYTES) return this.writeInParts(key, body);
    for await (const whole of regroup(body, sizeBytes)) {
      const command = new PutObjectCommand({ ...this.addressOf(key), Body: whole });
      await this.request((client, options) => client.send(command, options));
    }
  }

  async *read(key: string, range?: ByteRange): AsyncGenerator<Uint8Array, void, undefined> {
    const body = await this.open(key, range);
    if (body === undefined) throw missing(key);
    const chunks = body[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
    try {
      for (;;) {
        const { done, value } = await this.limited(() => chunks.next());
        if (done === true) return;
        yield value;
      }
    } finally {
      body.destroy();
    }
  }

  /** This uses GET, because the answer to a HEAD request doesn't tell a missing object from a missing bucket. */
  async has(key: string): Promise<boolean> {
    try {
      for await (const _chunk of this.read(key)) break;
      return true;
    } catch (error) {
      if (error instanceof ValueStoreError && error.code === 'missing') return false;
      throw error;
    }
  }

  async *list(folder: string): AsyncGenerator<StoredObject, void, undefined> {
    for await (const { Contents = [] } of this.pages(`${folder}/`)) {
      for (const { Key = '' } of Contents) yield { key: this.withoutPrefix(Key) };
    }
  }

  async *listUploads(folder: string): AsyncGenerator<StoredObject, void, undefined> {
    const { Bucket, Key: Prefix } = this.addressOf(`${folder}/`);
    let after = {};
    for (;;) {
      const command = new ListMultipartUploadsCommand({ Bucket, Prefix, ...after });
      const page = await this.request((client, options) => client.send(command, options));
      for (const { Key = '', UploadId = '' } of page.Uploads ?? []) {
        yield { key: this.withoutPrefix(Key), uploadId: UploadId };
      }
      if (page.IsTruncated !== true) return;
      after = { KeyMarker: page.NextKeyMarker, UploadIdMarker: page.NextUploadIdMarker };
    }
  }

  async *folders(): AsyncGenerator<string, void, undefined> {
    for await (const { CommonPrefixes = [] } of this.pages('')) {
      for (const { Prefix = '' } of CommonPrefixes) yield this.withoutPrefix(Prefix).slice(0, -1);
    }
  }

  async delete({ key, uploadId }: StoredObject): Promise<void> {
    const address = this.addressOf(key);
    if (uploadId === undefined) {
      const command = new DeleteObjectCommand(address);
      await this.ifExists(key, (client, options) => client.send(command, options));
    } else {
      const command = new AbortMultipartUploadCommand({ ...address, UploadId: uploadId });
      await this.request((client, options) => client.send(command, options).catch(ignore('NoSuchUpload')));
    }
  }

  close(): void {
    this.clients.close();
  }

  private async writeInParts(key: string, body: AsyncIterable<Uint8Array>): Promise<void> {
    // If the parts have checksums, the upload must declare their algorithm, and its completion must repeat them.
    const hasChecksums = (await this.request(({ config }) => config.requestChecksumCalculation())) === 'WHEN_SUPPORTED';
    const ChecksumAlgorithm = hasChecksums ? 'CRC32' : undefined;
    const create = new CreateMultipartUploadCommand({ ...this.addressOf(key), ChecksumAlgorithm });
    const { UploadId = '' } = await this.request((client, options) => client.send(create, options));
    const upload = { ...this.addressOf(key), UploadId };
    try {
      const parts: CompletedPart[] = [];
      for await (const part of regroup(body, PART_BYTES)) {
        const PartNumber = parts.length + 1;
        const command = new UploadPartCommand({ ...upload, PartNumber, ChecksumAlgorithm, Body: part });
        const { ETag, ChecksumCRC32 } = await this.request((client, options) => client.send(command, options));
        parts.push({ PartNumber, ETag, ...(hasChecksums && { ChecksumCRC32 }) });
      }
      const complete = new CompleteMultipartUploadCommand({ ...upload, MultipartUpload: { Parts: parts } });
      const timeoutMs = COMPLETION_FACTOR * this.limit.timeoutMs;
      const { ETag } = await this.request((client, options) => client.send(complete, options), timeoutMs);
      // A server sends status 200 before it joins the parts, so an answer that breaks off proves nothing.
      if (ETag === undefined && !(await this.has(key))) throw unavailable('the server has not completed the upload');
    } catch (error) {
      // The caller doesn't wait for a store that may hang. If the upload stays, `listUploads` finds it later.
      this.delete({ key, uploadId: UploadId }).catch(() => undefined);
      throw error;
    }
  }

  private async open(key: string, range: ByteRange | undefined): Promise<Readable | undefined> {
    const Range = range && `bytes=${range.offset}-${range.offset + range.sizeBytes - 1}`;
    const command = new GetObjectCommand({ ...this.addressOf(key), Range });
    return this.ifExists(key, async (client, options) => {
      // The server refuses a range that begins after the object's end.
      const object = await client.send(command, options).catch(ignore('InvalidRange'));
      return object === undefined ? Readable.from([]) : (object.Body as Readable);
    });
  }

  /** Resolves with undefined if the key doesn't exist. Some servers then answer 403, so the listing has to decide. */
  private async ifExists<Result>(key: string, send: Send<Result>): Promise<Result | undefined> {
    try {
      return await this.request((client, options) => send(client, options).catch(ignore('NoSuchKey')));
    } catch (error) {
      if (isForbidden(error) && !(await this.isListed(key))) return undefined;
      throw error;
    }
  }

  private async isListed(key: string): Promise<boolean> {
    // A key sorts before all others that start with it. In a versioned bucket, the first pages may be empty.
    for await (const { Contents = [] } of this.pages(key)) {
      if (Contents.length > 0) return Contents.some(({ Key = '' }) => this.withoutPrefix(Key) === key);
    }
    return false;
  }

  private async *pages(keyPrefix: string): AsyncGenerator<ListObjectsV2CommandOutput, void, undefined> {
    const { Bucket, Key: Prefix } = this.addressOf(keyPrefix);
    let ContinuationToken: string | undefined;
    do {
      const command = new ListObjectsV2Command({ Bucket, Prefix, Delimiter: '/', ContinuationToken });
      const page = await this.request((client, options) => client.send(command, options).catch(explainDeniedListing));
      yield page;
      ContinuationToken = page.IsTruncated === true ? page.NextContinuationToken : undefined;
    } while (ContinuationToken !== undefined);
  }

  private addressOf(key: string): { readonly Bucket: string; readonly Key: string } {
    return { Bucket: this.location.bucket, Key: `${this.location.prefix}${key}` };
  }

  private withoutPrefix(fullKey: string): string {
    return fullKey.slice(this.location.prefix.length);
  }

  private request<Result>(send: Send<Result>, timeoutMs = this.limit.timeoutMs): Promise<Result> {
    return this.limited(async (abortSignal) => {
      try {
        return await send(await this.clients.current(), { abortSignal });
      } catch (error) {
        if (REFUSED_CREDENTIALS.includes((error as Error).name)) this.clients.forgetCredentials();
        throw error;
      }
    }, timeoutMs);
  }

  /** Runs `work` under the time limit, and turns its failure into `unavailable`. */
  private limited<Result>(
    work: (signal: AbortSignal) => Promise<Result>,
    timeoutMs = this.limit.timeoutMs,
  ): Promise<Result> {
    return withTimeLimit({ timers: this.limit.timers, timeoutMs }, (abortSignal) =>
      work(abortSignal).catch((error: unknown) => {
        throw unavailable(describe(error as NodeJS.ErrnoException), error);
      }),
    );
  }
}

function isForbidden(error: unknown): boolean {
  const { cause } = error as Error;
  return cause instanceof S3ServiceException && cause.$metadata.httpStatusCode === FORBIDDEN;
}

function explainDeniedListing(cause: unknown): never {
  if ((cause as Error).name !== 'AccessDenied') throw cause;
  throw new Error(`${describe(cause as Error)} (the coordinators need s3:ListBucket for the whole prefix)`, { cause });
}

function ignore(name: string): (error: Error) => undefined {
  return (error) => {
    if (error.name !== name) throw error;
    return undefined;
  };
}

function describe(error: NodeJS.ErrnoException): string {
  if (error.name === 'CredentialsProviderError') {
    return `no credentials (${error.message}): set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY`;
  }
  // A failure to connect to a host with several addresses has a code, but no message.
  const [message = ''] = (error.message || (error.code ?? error.name)).split('\n');
  return error instanceof S3ServiceException ? `${error.name}: ${message}` : message;
}
