import { fingerprintsOf, verifyBundle } from '@synod/bundles';
import type { Manifest } from '@synod/bundles';
import type { JobsView } from '@synod/jobs';
import type { OnThreadPool } from '../../kernel/thread-pool.js';

/** The most bytes of paths and fingerprints in one response. */
const MAX_LISTED_BYTES = 2 ** 20;
/** One plan stops reading bundles once it has unpacked this many bytes. */
const MAX_UNPACKED_BYTES = 128 * 2 ** 20;
/** About what a map's entry takes in a response, besides its key and value. */
const ENTRY_BYTES = 8;

/** Lists the files of stored bundles for one plan, so that `synod diff` can name those that change. */
export class ReplacedFiles {
  private readonly manifests = new Map<string, Manifest>();
  private listedBytes = 0;
  private unpackedBytes = 0;

  constructor(
    private readonly view: Pick<JobsView, 'bundles'>,
    private readonly onThreadPool: OnThreadPool,
  ) {}

  /** Returns a fingerprint for each path in the bundles. The result is complete, or empty once a limit is reached. */
  async of(ids: readonly string[]): Promise<Record<string, string>> {
    const manifests: Manifest[] = [];
    for (const sha256 of ids) {
      const manifest = this.listedBytes > MAX_LISTED_BYTES ? undefined : await this.manifestOf(sha256);
      if (manifest === undefined) return {};
      manifests.push(manifest);
    }
    const files = fingerprintsOf(manifests);
    for (const [path, fingerprint] of files) {
      this.listedBytes += Buffer.byteLength(path) + fingerprint.length + ENTRY_BYTES;
    }
    return this.listedBytes > MAX_LISTED_BYTES ? {} : Object.fromEntries(files);
  }

  private async manifestOf(sha256: string): Promise<Manifest | undefined> {
    const known = this.manifests.get(sha256);
    if (known !== undefined || this.unpackedBytes > MAX_UNPACKED_BYTES) return known;
    const chunks = this.view.bundles.chunks(sha256);
    if (chunks === undefined) return undefined;
    const archive = Buffer.concat(chunks.map((chunk) => Buffer.from(chunk, 'base64')));
    const manifest = await this.onThreadPool(() => verifyBundle(archive));
    // Each entry costs about as much as a block of content.
    this.unpackedBytes += manifest.unpackedBytes + manifest.entries.length * 4096;
    this.manifests.set(sha256, manifest);
    return manifest;
  }
}
