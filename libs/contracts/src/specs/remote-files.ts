import type { RemoteFile } from '@synod/jobs';
import { FETCH_MAX } from '@synod/wire';
import { httpUrl } from '../validation/http-url.js';
import { messageReader, text } from '../validation/reader.js';
import { pathOf, shown } from '../validation/violations.js';
import type { Violations } from '../validation/violations.js';

/** The maximum size of a file's name: Linux's NAME_MAX. */
const NAME_MAX_BYTES = 255;
/** The maximum size of `to`. It leaves room in PATH_MAX for the path of the working directory. */
const TO_MAX_BYTES = 1_024;

const readFields = messageReader<RemoteFile>('RemoteFile', {
  url: httpUrl('everyone who reads the job would see it, so download the file in the command, with a secret'),
  sha256: readSha256,
  to: text({ maxCharacters: TO_MAX_BYTES }),
});

/** The validation rule for a command's `fetch`. It normalizes hashes and paths, and leaves out an empty list. */
export function readRemoteFiles(
  value: unknown,
  violations: Violations,
  prefix: string,
  field: string,
): readonly RemoteFile[] | undefined {
  const wires = violations.messages(prefix, field, value, FETCH_MAX);
  if (wires.length === 0) return undefined;
  const files: RemoteFile[] = [];
  for (const [index, wire] of wires.entries()) {
    const at = pathOf(prefix, `${field}[${index}]`);
    const file = readFields(wire, at, violations);
    // Without a valid URL there is no default for `to`, and that has been reported.
    if (file.to === '' && !URL.canParse(file.url)) continue;
    const given = file.to || nameInUrl(new URL(file.url));
    const to = normalized(given);
    const problem = pathProblem(given) ?? overlapProblem(to, files);
    if (problem === undefined) files.push({ ...file, to });
    else violations.add(at, 'to', problem);
  }
  return files;
}

function readSha256(value: unknown, violations: Violations, prefix: string, field: string): string {
  if (typeof value === 'string' && /^[0-9a-f]{64}$/i.test(value)) return value.toLowerCase();
  const problem = (value ?? '') === '' ? 'is missing' : `must be 64 hexadecimal digits, not ${shown(value)}`;
  violations.add(prefix, field, `${problem}: give the hash that sha256sum prints for the file`);
  return '';
}

function nameInUrl({ pathname }: URL): string {
  const name = pathname.slice(pathname.lastIndexOf('/') + 1);
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}

function normalized(path: string): string {
  return path
    .split('/')
    .filter((name) => name !== '' && name !== '.')
    .join('/');
}

function pathProblem(path: string): string | undefined {
  const names = path.split('/');
  if (path === '') return 'is missing, and the URL ends in no file name: give a path such as data.csv';
  if (path.includes('\0')) return 'contains a NUL byte: remove it';
  if (path.startsWith('/') || names.includes('..')) {
    return `must stay inside the working directory, not ${shown(path)}: give a relative path without ".."`;
  }
  if (path.endsWith('/') || names.at(-1) === '.') return `names a directory, ${shown(path)}: add the file's name`;
  if (Buffer.byteLength(path) > TO_MAX_BYTES) return `is longer than ${TO_MAX_BYTES} bytes`;
  const hasLongName = names.some((name) => Buffer.byteLength(name) > NAME_MAX_BYTES);
  return hasLongName ? `has a name of more than ${NAME_MAX_BYTES} bytes: give a shorter one` : undefined;
}

/** Two files can't have the same path, and one can't be the directory of the other. */
function overlapProblem(path: string, earlier: readonly RemoteFile[]): string | undefined {
  const other = earlier.find(({ to }) => `${to}/`.startsWith(`${path}/`) || path.startsWith(`${to}/`));
  return other && `collides with the earlier file ${shown(other.to)}: give each file its own path`;
}
