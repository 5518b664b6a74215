import { callUnary } from '@synod/rpc';
import { rejectBadArguments, type MethodRules } from '../arguments/check-arguments.js';
import { BUNDLE_CALLS } from '../arguments/group-rules.js';
import type { CallOptions, Calls } from '../connection/calls.js';

/** The slowest connection, in bytes per millisecond, over which an archive is sent without a try timing out. */
const SLOWEST_BYTES_PER_MS = 250;
/** The time that a try gets besides that for the transfer. The coordinator verifies and replicates the archive in it. */
const STORE_MS = 5_000;
const DOWNLOAD_TRY_MS = 20_000;

/** A bundle that the cluster has stored. */
export interface UploadedBundle {
  /** The bundle's id. A job names it in `files`. */
  readonly sha256: string;
  /** The size of the uploaded archive. */
  readonly sizeBytes: number;
  /** Until when the bundle is kept if no job or schedule uses it. */
  readonly keptUntilMs: number;
}

/** Uploads and downloads the archives of files that travel with jobs. Available as `client.bundles`. */
export class Bundles {
  static {
    rejectBadArguments(this.prototype, BUNDLE_CALLS satisfies MethodRules<Bundles>);
  }

  /** @internal Use `client.bundles`. */
  constructor(private readonly calls: Calls) {}

  /**
   * Stores a gzipped tar archive, and lets this client's token name it in jobs and schedules. If a coordinator fails,
   * the upload is repeated on another. Content that the cluster already has is not stored again.
   * @throws SynodClientError `invalidArgument` if the archive is damaged, unsafe or too large, and `failedPrecondition`
   * if the cluster has no room for it
   */
  async upload(archive: Uint8Array, options: CallOptions = {}): Promise<UploadedBundle> {
    const enoughMs = STORE_MS + Math.ceil(archive.length / SLOWEST_BYTES_PER_MS);
    const { sha256, sizeBytes, keptUntilMs } = await this.calls.withFailover(
      ({ bundles }, once) => callUnary(bundles, 'uploadBundle', { archive }, once),
      { ...options, enoughMs },
    );
    return { sha256, sizeBytes, keptUntilMs: Number(keptUntilMs) };
  }

  /**
   * Returns a bundle's gzipped tar archive. Only admins may call this.
   * @throws SynodClientError `notFound` if the cluster doesn't have the bundle
   */
  async download(sha256: string, options: CallOptions = {}): Promise<Uint8Array> {
    const { archive } = await this.calls.withFailover(
      ({ bundles }, once) => callUnary(bundles, 'downloadBundle', { sha256 }, once),
      { ...options, enoughMs: DOWNLOAD_TRY_MS },
    );
    return archive;
  }
}
