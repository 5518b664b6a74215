import { X509Certificate } from 'node:crypto';
import { access, constants, lstat, mkdir, readdir, readFile, stat } from 'node:fs/promises';
import { isIPv6, SocketAddress } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { identityIn, isServerRole, type Identity } from '@synod/base';
import type { Certificate } from '@synod/certificates';
import { CliError } from '../errors/failure.js';
import { writeAtomically, type Owner } from '../io/atomic-write.js';
import type { Subject } from './tls-subject.js';

/** Reads the CA certificate and key from a directory created by `synod tls init`. */
export async function readAuthority(directory: string): Promise<Pick<Certificate, 'cert' | 'key'>> {
  const read = async (name: string): Promise<string> => {
    const text = await readIfThere(join(directory, name));
    if (text !== undefined) return text;
    throw new CliError(
      'fileUnreadable',
      `there is no ${join(directory, name)}: make an authority with synod tls init --out ${directory}`,
    );
  };
  return { cert: await read('ca.pem'), key: await read('ca.key') };
}

/** Throws if the file exists. Overwriting a CA would invalidate every certificate that it has signed. */
export async function refuseToReplace(path: string): Promise<void> {
  if ((await readIfThere(path)) === undefined) return;
  throw new CliError('fileExists', `${path} is there already, and would be lost: give another --out, or move it away`);
}

/**
 * Throws if writing a certificate would overwrite an unrelated file. Only an earlier certificate with the same `role`
 * and `name` may be overwritten, together with its key.
 */
export async function refuseOther({ cert, key }: CertificateFiles, { role, name }: Identity): Promise<void> {
  const text = await readIfThere(cert);
  if (text === undefined) return refuseToReplace(key);
  const there = subjectOf(text);
  if (there?.role === role && there.name === name) return;
  const owner = there === undefined ? 'something else' : `the ${there.role} ${there.name}`;
  throw new CliError('fileExists', `${cert} is the certificate of ${owner}: give another --out`);
}

/**
 * Checks the `ca.pem` that the certificate `authority` is about to replace. Returns a warning if that drops something,
 * which is wanted only while the authority is being replaced. Throws if the file belongs to a `ca.key` beside it.
 */
export async function checkReplacedAuthority({ ca }: CertificateFiles, authority: string): Promise<string | undefined> {
  const present = (await readIfThere(ca))?.trim() ?? '';
  if (authority.includes(present)) return undefined;
  const hasKey = (await readIfThere(join(dirname(ca), 'ca.key'))) !== undefined;
  if (hasKey && !present.includes(authority.trim())) {
    throw new CliError('fileExists', `${ca} belongs to another authority, and would be lost: give another --out`);
  }
  return `warning: ${ca} held another authority, and now holds only that of the new certificate`;
}

/** Returns the role, name and hosts of each certificate in a directory. */
export async function subjectsIn(directory: string): Promise<Subject[]> {
  const names = (await readdir(directory)).filter((name) => name.endsWith('.pem'));
  const texts = await Promise.all(names.map((name) => readFile(join(directory, name), 'utf8').catch(() => '')));
  return texts.flatMap((text) => subjectOf(text) ?? []);
}

function subjectOf(pem: string): Subject | undefined {
  try {
    const { subjectAltName = '' } = new X509Certificate(pem);
    const identity = identityIn(subjectAltName);
    if (identity === undefined) return undefined;
    const hosts = subjectAltName.split(', ').flatMap((name) => /^(?:DNS|IP Address):(.+)$/.exec(name)?.[1] ?? []);
    return { ...identity, hosts: isServerRole(identity.role) ? hosts.map(shortened) : [] };
  } catch {
    return undefined;
  }
}

/** Normalizes an IPv6 address, because certificates print ::1 as 0:0:0:0:0:0:0:1. */
function shortened(host: string): string {
  return isIPv6(host) ? new SocketAddress({ address: host, family: 'ipv6' }).address : host;
}

/** The paths to pass as `--tls-cert`, `--tls-key` and `--tls-ca`. */
export type CertificateFiles = Readonly<Record<'cert' | 'key' | 'ca', string>>;

export function certificateFiles(directory: string, name: string): CertificateFiles {
  // Replace the wildcard, because `*` in a file name is awkward in a shell.
  const stem = join(directory, name.replace('*', '_'));
  return { cert: `${stem}.pem`, key: `${stem}.key`, ca: join(directory, 'ca.pem') };
}

export function flagsOf({ cert, key, ca }: CertificateFiles): string {
  return `--tls-cert ${cert} --tls-key ${key} --tls-ca ${ca}\n`;
}

export function writeCertificate(
  files: CertificateFiles,
  texts: Readonly<Record<keyof CertificateFiles, string>>,
): Promise<void> {
  const inOrder = (['key', 'cert', 'ca'] as const).map((it) => [basename(files[it]), texts[it]] as const);
  return writeFiles(dirname(files.ca), Object.fromEntries(inOrder));
}

/** Creates the directory if it is missing. Throws if it isn't writable. */
export async function ensureDirectory(directory: string): Promise<void> {
  try {
    await mkdir(directory, { recursive: true });
    await access(directory, constants.W_OK);
  } catch (error) {
    throw new CliError('fileUnreadable', `${directory} can't be made or written to: ${(error as Error).message}`);
  }
}

/**
 * Writes the files in order, each atomically and readable only by its owner. When root runs this, each file gets the
 * owner of the file that it replaces, or else the owner of the directory. That lets a service that isn't root read its
 * renewed certificate.
 */
export async function writeFiles(directory: string, files: Readonly<Record<string, string>>): Promise<void> {
  await ensureDirectory(directory);
  for (const [name, text] of Object.entries(files)) {
    const path = join(directory, name);
    await writeAtomically(path, [Buffer.from(text)], path, await ownerFor(path));
  }
}

async function ownerFor(path: string): Promise<Owner | undefined> {
  if (process.getuid?.() !== 0) return undefined;
  const directory = await stat(dirname(path));
  // Normally a new file gets the owner of the file that it replaces. But if others can write to the directory, anyone
  // could have planted the old file, so use the directory's owner.
  return (directory.mode & 0o022) === 0 ? lstat(path).catch(() => directory) : directory;
}

async function readIfThere(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return undefined;
    throw new CliError('fileUnreadable', `${path} can't be read: ${message}`);
  }
}
