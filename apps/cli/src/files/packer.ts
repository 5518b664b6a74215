import { realpathSync } from 'node:fs';
import { resolve, sep } from 'node:path';
import type { GitCheckouts } from '@synod/bundles';
import type { Bundle, JobSpec } from '@synod/client';
import { readBytes } from '@synod/config';
import type { FilePacker, Place } from '@synod/job-file';
import { VALUE_MAX_BYTES } from '@synod/wire';
import { CliError, EXIT } from '../errors/failure.js';
import { localBundle, type LocalContent } from './local-content.js';
import { sentFileNotices } from './sent-file-notices.js';

/**
 * Packs local files and computes their ids, without a cluster. The same paths are read only once. The library that does
 * the packing is loaded on demand, so that commands without files start without it.
 */
export class Packer implements FilePacker {
  private readonly byRequest = new Map<string, Promise<LocalContent>>();
  private checkouts: GitCheckouts | undefined;

  /** `origin` says where the user named the paths, for error messages. @throws CliError `filesRefused` */
  async pack(directory: string, paths: readonly string[], origin: Place): Promise<Bundle> {
    const { GitCheckouts, inspectPacked, packBundle } = await import('@synod/bundles');
    this.checkouts ??= new GitCheckouts();
    const content = await this.once([resolve(directory), paths], origin, async () => {
      const packed = await packBundle(directory, paths);
      return { ...packed, inspection: await inspectPacked(packed, directory, this.checkouts) };
    });
    return localBundle(content, paths, origin);
  }

  /** Reads a ready archive for `bundle`, whose id it must have unless that is empty. @throws CliError `filesRefused` */
  async load(directory: string, name: string, bundle: Bundle, origin: Place): Promise<Bundle> {
    const { sha256, paths = [] } = bundle;
    const { BUNDLE_LIMITS, inspectArchive, refuseArchivedCredentials, verifyBundle } = await import('@synod/bundles');
    const content = await this.once([resolve(directory), name, sha256, paths], origin, async () => {
      // An archive that is somewhat too large is still read, so that the refusal can name its largest files.
      const archive = readInside(directory, name, BUNDLE_LIMITS.maxUnpackedBytes, origin, USE_FETCH);
      const manifest = await verifyBundle(archive, { sha256: sha256 || undefined });
      // An id stands for exactly this content. An export gives one, for files that a cluster has already held.
      if (!sha256) await refuseArchivedCredentials(archive, paths);
      return { ...manifest, archive, inspection: await inspectArchive(archive, manifest) };
    });
    return localBundle(content, paths, origin);
  }

  /** @throws CliError `filesRefused` */
  async readPayload(directory: string, name: string, origin: Place): Promise<Uint8Array> {
    return readInside(directory, name, VALUE_MAX_BYTES, origin, 'a payload may have 64 MiB');
  }

  async review(jobs: readonly JobSpec[]): Promise<void> {
    for (const { origin, text } of await sentFileNotices(jobs)) {
      if (typeof origin !== 'string') origin.notice(text);
    }
  }

  private async once(request: unknown, origin: Place, read: () => Promise<LocalContent>): Promise<LocalContent> {
    const { BundleError } = await import('@synod/bundles');
    const key = JSON.stringify(request);
    const content = this.byRequest.get(key) ?? read();
    this.byRequest.set(key, content);
    try {
      return await content;
    } catch (error) {
      throw error instanceof BundleError ? refused(origin, error.message) : error;
    }
  }
}

const USE_FETCH = 'let the agent download it with fetch';

/** Reads a file in or below `directory`. `advice` is for a file that is too large. */
function readInside(directory: string, name: string, maxBytes: number, origin: Place, advice: string): Buffer {
  try {
    const path = realpathSync(resolve(directory, name));
    const root = realpathSync(directory);
    if (path.startsWith(root.endsWith(sep) ? root : root + sep)) return readBytes(path, maxBytes);
  } catch (error) {
    if (error instanceof RangeError) throw refused(origin, `${name} is too large: ${advice}`);
    throw refused(origin, `${name} can't be read (${(error as NodeJS.ErrnoException).code})`);
  }
  throw refused(origin, `${name} is outside ${resolve(directory)}: move it there`);
}

function refused(origin: Place, message: string): CliError {
  return new CliError('filesRefused', `${String(origin)}: ${message}`, EXIT.usage);
}
