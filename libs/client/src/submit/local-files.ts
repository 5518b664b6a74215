import { fileURLToPath } from 'node:url';
import type { CallOptions } from '../connection/calls.js';
import { invalid } from '../convert/checks.js';
import { clientError } from '../errors.js';
import { warnOnce } from '../warnings.js';

export interface UploadFilesOptions extends CallOptions {
  /** The directory that the paths are relative to, as a path or a `file:` URL. Defaults to the current directory. */
  readonly cwd?: string | URL | undefined;
}

/**
 * @internal Packs local files, and warns of those that their sender probably doesn't intend to send. The bundles
 * library is loaded on demand, so that programs without files start without it.
 */
export async function packFiles(
  paths: readonly string[],
  cwd: string | URL = '.',
): Promise<{ readonly sha256: string; readonly archive: Uint8Array }> {
  if (!Array.isArray(paths) || paths.some((path) => typeof path !== 'string'))
    throw invalid('paths', "must be a list of paths, such as ['extract.py', 'lib/']");
  const { BundleError, describeFindings, inspectPacked, packBundle } = await import('@synod/bundles');
  try {
    const directory = typeof cwd === 'string' ? cwd : fileURLToPath(cwd);
    const bundle = await packBundle(directory, paths);
    const { findings } = await inspectPacked(bundle, directory);
    for (const text of describeFindings(findings)) warnOnce('SYNOD_FILES_DOUBTFUL', text, `uploadFiles ${text}`);
    return bundle;
  } catch (error) {
    if (!(error instanceof BundleError)) throw error;
    throw clientError('invalidArgument', error.message, { reason: error.code, cause: error });
  }
}
