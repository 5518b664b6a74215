import { createHash } from 'node:crypto';
import { lstatSync, mkdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Identity, KeptSession } from '@synod/client';
import { writeAtomically } from '../io/atomic-write.js';
import type { CliIo } from '../io/io.js';

interface CachedSession extends KeptSession {
  /** The hash of the identity token that has started or last renewed the session. */
  readonly identityHash: string;
}

/**
 * Keeps a program's session between commands, so that a script doesn't start one for each. Without a folder to write to,
 * each command has its own.
 */
export function sessionCache(env: CliIo['env'], addresses: readonly string[]): Pick<Identity, 'load' | 'save'> {
  function fileOf(identityToken: string): string | undefined {
    const { iss, sub, aud } = claimsOf(identityToken);
    const folder = privateFolder(env);
    return folder && join(folder, hashOf(JSON.stringify([addresses.toSorted(), iss, sub, aud])));
  }

  return {
    load(identityToken) {
      const cached = readCached(fileOf(identityToken));
      // Another token of the same subject may match another rule, which only a renewal reveals.
      return cached && { ...cached, renewAtMs: cached.identityHash === hashOf(identityToken) ? cached.renewAtMs : 0 };
    },
    async save(identityToken, session) {
      const file = fileOf(identityToken);
      const content = Buffer.from(JSON.stringify({ ...session, identityHash: hashOf(identityToken) }));
      if (file !== undefined) await writeAtomically(file, [content], 'the session').catch(() => undefined);
    },
  };
}

/** Reads a token's claims without verifying them. */
export function claimsOf(token: string): { readonly iss?: unknown; readonly sub?: unknown; readonly aud?: unknown } {
  try {
    return { ...(JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()) as object) };
  } catch {
    return {};
  }
}

function readCached(file: string | undefined): CachedSession | undefined {
  try {
    const cached = file === undefined ? undefined : (JSON.parse(readFileSync(file, 'utf8')) as CachedSession);
    return typeof cached?.token === 'string' ? cached : undefined;
  } catch {
    return undefined;
  }
}

/** Returns a folder that only this user can read. A pod often has no home that it may write to. */
function privateFolder({ XDG_CACHE_HOME, HOME }: CliIo['env']): string | undefined {
  const cache = XDG_CACHE_HOME || (HOME && join(HOME, '.cache'));
  const uid = process.getuid?.();
  const candidates = [...(cache ? [join(cache, 'synod', 'sessions')] : []), join(tmpdir(), `synod-sessions-${uid}`)];
  return candidates.find((folder) => {
    try {
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      const stats = lstatSync(folder);
      return stats.isDirectory() && stats.uid === uid && (stats.mode & 0o077) === 0;
    } catch {
      return false;
    }
  });
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
