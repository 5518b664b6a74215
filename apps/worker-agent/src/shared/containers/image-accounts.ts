import { randomBytes } from 'node:crypto';
import type { ContainerOrder } from '../protocol/container-order.js';
import type { ContainerEngine } from './engine.js';
import { hasCode } from './errors.js';

export const PASSWD_PATH = '/etc/passwd';

const MAX_CACHED_IMAGES = 64;
const MAX_PASSWD_BYTES = 256 * 1024;
const TAR_BLOCK_BYTES = 512;

/** The `/etc/passwd` of the images that were read last, by image id. An image never changes under its id. */
const cache = new Map<string, string>();

/**
 * Returns an image's `/etc/passwd`, which is empty if the image has none. Returns undefined if the file can't be read.
 * The engines copy files only out of containers, so this function creates one that never starts.
 */
export async function readImagePasswd(
  engine: ContainerEngine,
  imageId: string,
  labels: ContainerOrder['labels'],
): Promise<string | undefined> {
  const cached = cache.get(imageId);
  if (cached !== undefined) return cached;
  const passwd = await copyPasswd(engine, imageId, labels);
  if (passwd === undefined) return undefined;
  const [oldest] = cache.keys();
  if (oldest !== undefined && cache.size >= MAX_CACHED_IMAGES) cache.delete(oldest);
  cache.set(imageId, passwd);
  return passwd;
}

async function copyPasswd(
  engine: ContainerEngine,
  imageId: string,
  labels: ContainerOrder['labels'],
): Promise<string | undefined> {
  const name = `synod-passwd-${randomBytes(8).toString('hex')}`;
  const flags = Object.entries(labels).map(([label, value]) => `--label=${label}=${value}`);
  try {
    const args = [`--name=${name}`, ...flags, '--pull=never', '--network=none', '--', imageId, 'none'];
    await engine.create(args, undefined, {});
    const archive = await engine.archiveOf(name, PASSWD_PATH, MAX_PASSWD_BYTES);
    return archive === undefined ? '' : onlyFileIn(archive);
  } catch (error) {
    // If the engine or the image is broken, creating the job's own container fails too, and that decides the outcome.
    if (hasCode(error, 'engineFailed')) return undefined;
    throw error;
  } finally {
    // If the engine can't remove the container now, the agent's sweep does that later.
    await engine.remove(name).catch(() => undefined);
  }
}

/** Returns the text of a tar archive's first entry, if that is a regular file and is complete. */
function onlyFileIn(archive: Buffer): string | undefined {
  const type = archive.toString('latin1', 156, 157);
  const size = Number.parseInt(archive.toString('latin1', 124, 136), 8);
  const end = TAR_BLOCK_BYTES + size;
  if (!(size >= 0 && end <= archive.length)) return undefined;
  // An extended header, which holds attributes such as an SELinux label, precedes its file.
  if (type === 'x') return onlyFileIn(archive.subarray(Math.ceil(end / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES));
  return type === '0' ? archive.toString('utf8', TAR_BLOCK_BYTES, end) : undefined;
}
