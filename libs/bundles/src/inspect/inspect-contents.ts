import { posix } from 'node:path';

import { BUNDLE_LIMITS } from '../limits.js';
import { parentOf } from '../paths.js';
import { readEntries, readHead } from '../tar-format.js';
import type { Finding } from './findings.js';

export interface ContentFindings {
  readonly findings: readonly Finding[];
  /** Faults of a `#!` line, which matter only if a job starts the file itself. Python, for example, accepts CRLF. */
  readonly ifStarted: readonly Finding[];
}

/** How much of each file is looked at. */
const HEAD_BYTES = 4096;

const LFS_POINTER = /^version https:\/\/git-lfs\.github\.com\/spec\/v1\r?\n/;
const SHELL_PATH = /\.(sh|bash|ksh|zsh)$/;
const SHELL_LINE = /^#!.*[/ ](ba|da|a|k|z)?sh\b/;
/** Matches the byte-order marks of UTF-8 and UTF-16, in text that was read as Latin-1. */
const BYTE_ORDER_MARK = /^(\xef\xbb\xbf|\xff\xfe|\xfe\xff)/;

/** Finds what won't work on a worker, by the names and the first bytes of the files. */
export async function inspectContents(archive: Uint8Array): Promise<ContentFindings> {
  const findings: Finding[] = [];
  const ifStarted: Finding[] = [];
  for await (const entry of readEntries(archive, BUNDLE_LIMITS)) {
    if (entry.kind !== 'file') continue;
    const { path } = entry;
    const head = await readHead(entry.content, HEAD_BYTES);
    const environment = environmentOf(path);
    if (environment !== undefined) findings.push({ kind: 'environment', path: environment });
    if (LFS_POINTER.test(head)) findings.push({ kind: 'lfsPointer', path });
    const text = head.replace(BYTE_ORDER_MARK, '');
    const isShellScript = SHELL_PATH.test(path) || SHELL_LINE.test(text);
    // A shell reads the whole script, and the kernel only the `#!` line.
    const faults = isShellScript ? findings : ifStarted;
    if (text !== head) faults.push({ kind: 'byteOrderMark', path });
    if ((isShellScript ? /\r\n/ : /^#![^\n]*\r\n/).test(text)) faults.push({ kind: 'crlf', path });
  }
  return { findings, ifStarted };
}

/** Returns the directory of the virtual environment that a file marks, with a `/` at its end. */
export function environmentOf(path: string): string | undefined {
  if (posix.basename(path) === 'pyvenv.cfg') return `${parentOf(path) || '.'}/`;
  return /(^|\/)conda-meta\/history$/.test(path) ? `${parentOf(parentOf(path)) || '.'}/` : undefined;
}
