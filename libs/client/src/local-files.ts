import { fileURLToPath } from 'node:url';
import type { CallOptions } from './calls.js';
import { invalid } from './convert/checks.js';
import { clientError } from './errors.js';

export interface UploadFilesOptions extends CallOptions {
  /** The directory that the paths are relative to, as a path or a `file:` URL. Defaults to the current directory. */
  readonly cwd?: string | URL | undefined;
}

/**
 * @internal Packs local files. The library for that is loaded on demand, so that programs without files start without
 * it.
 */
export async function packFiles(
  paths: readonly string[],
  cwd: string | URL = '.',
): Promise<{ readonly sha256: string; readonly archive: Uint8Array }> {
  if (!Array.isArray(paths) || paths.some((path) => typeof path !== 'string'))
    throw invalid('paths', "must be a list of paths, such as ['extract.py', 'lib/']");
  const { BundleError, packBundle } = await import('@synod/bundles');
  try {
    return await packBundle(typeof cwd === 'string' ? cwd : fileURLToPath(cwd), paths);
  } catch (error) {
    if (!(error instanceof BundleError)) throw error;
    throw clientError('invalidArgument', error.message, { reason: error.code, cause: error });
  }
}
