import { createHash, timingSafeEqual } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import type { Interceptor, Metadata } from '@grpc/grpc-js';
import { withHeader } from './bearer.js';
import { keyFileModeProblem } from './key-file-mode.js';
import { RpcSetupError } from './rpc-error.js';
import type { RpcSecurity } from './security.js';

/** The header that carries the cluster key. */
const HEADER = 'synod-cluster-key';
/**
 * The minimum length of a cluster key, in characters. 22 characters of base64 hold 128 bits, which is too many to
 * guess.
 */
const MIN_LENGTH = 22;

/** A shared secret that authenticates the processes of a cluster that doesn't use TLS. */
export interface ClusterKey {
  /** Whether the call's metadata contains a valid key. */
  matches(metadata: Metadata): boolean;
  /** Adds the key to each call of a client. */
  readonly interceptor: Interceptor;
  /** The header that `interceptor` adds. */
  readonly headers: Readonly<Record<string, string>>;
}

const known = new Map<string, ClusterKey>();

/**
 * Loads the cluster key from a file that only its owner and group may read. If the file has several keys, the first is
 * sent and all are accepted, which allows rotating the key in a running cluster. Throws `clusterKeyUnusable`.
 */
function clusterKeyOf(path: string): ClusterKey {
  let key = known.get(path);
  if (key === undefined) known.set(path, (key = keyOf(linesOf(path))));
  return key;
}

/** Loads the cluster's shared secret from the file `clusterKeyFile`. Returns undefined if no file is configured. */
export function clusterKeyIn({ clusterKeyFile: path }: RpcSecurity): ClusterKey | undefined {
  return path === undefined || path === '' ? undefined : clusterKeyOf(path);
}

function linesOf(path: string): readonly string[] {
  const refuse = (why: string): RpcSetupError =>
    new RpcSetupError({ code: 'clusterKeyUnusable', path }, `The file "${path}" of --cluster-key-file ${why}`);
  let lines: string[];
  try {
    const problem = keyFileModeProblem(statSync(path).mode);
    if (problem !== undefined) throw refuse(`${problem}.`);
    lines = readFileSync(path, 'latin1').split(/\s+/);
  } catch (cause) {
    if (cause instanceof RpcSetupError) throw cause;
    throw refuse(
      `can't be read (${(cause as NodeJS.ErrnoException).code ?? String(cause)}): check the path and its permissions.`,
    );
  }
  lines = lines.filter((line) => line !== '');
  if (lines.length > 0 && lines.every((line) => line.length >= MIN_LENGTH && /^[!-~]+$/.test(line))) return lines;
  throw refuse(
    `needs a key of ${MIN_LENGTH} characters or more, such as: openssl rand -hex 32, or head -c 32 /dev/urandom | base64`,
  );
}

function keyOf(lines: readonly string[]): ClusterKey {
  const digests = lines.map(digestOf);
  const [shown = ''] = lines;
  return {
    matches: (metadata) => {
      const [given] = metadata.get(HEADER);
      if (typeof given !== 'string') return false;
      const digest = digestOf(given);
      return digests.some((it) => timingSafeEqual(it, digest));
    },
    interceptor: withHeader(HEADER, shown),
    headers: { [HEADER]: shown },
  };
}

/** Hashes a key for comparison. All hashes have the same length, which a constant-time comparison requires. */
function digestOf(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
