import type { HttpTask, StatusRange } from '@synod/jobs';
import type { WireStatusRange } from '@synod/wire';
import {
  HTTP_HEADER_MAX_CHARACTERS,
  HTTP_HEADERS_MAX,
  HTTP_SNOOZES_MAX,
  PAYLOAD_MAX_BYTES,
  REDIRECTS_MAX,
  REQUEST_TIMEOUT_DEFAULT_MS,
  STATUS_RANGES_MAX,
  TIMEOUT_MAX_MS,
} from '@synod/wire';
import { httpUrl } from '../validation/http-url.js';
import { base64, integer, messageReader, orNone } from '../validation/reader.js';
import { checkNamedValues, secretReferences, secretNames, unmasked } from '../secrets/secrets.js';
import { shown } from '../validation/violations.js';
import type { Violations } from '../validation/violations.js';

export const METHODS: readonly string[] = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'];
const BODILESS: readonly string[] = ['GET', 'HEAD'];
const HEADER_NAME = /^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/;
const HEADER_VALUE = /^[\t\u0020-\u007e\u0080-\u00ff]*$/;

/** Headers that a job may not set, because they control the connection or are filled in by the worker. */
const RESERVED_HEADERS: ReadonlySet<string> = new Set([
  'connection',
  'content-length',
  'expect',
  'keep-alive',
  'proxy-authorization',
  'proxy-connection',
  'synod-attempt',
  'synod-fencing-token',
  'synod-job-id',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
]);
const SUCCESS: readonly StatusRange[] = [{ from: 200, to: 299 }];
const STATUS_RULE = { min: 100, max: 599 };

const readFields = messageReader<HttpTask>('HttpTask', {
  kind: () => 'http',
  method: readMethod,
  url: httpUrl('use an Authorization header'),
  headers: readHeaders,
  body: unmasked(base64(PAYLOAD_MAX_BYTES)),
  expectedStatuses: readStatuses,
  requestTimeoutMs: integer({ min: 1, max: TIMEOUT_MAX_MS, fallback: REQUEST_TIMEOUT_DEFAULT_MS, unit: 'ms' }),
  maxRedirects: integer({ min: 0, max: REDIRECTS_MAX }),
  secrets: secretReferences(headerNameProblem),
  secretHeaders: secretNames(headerNameProblem),
  maxSnoozes: orNone(integer({ min: 0, max: HTTP_SNOOZES_MAX })),
});

export function readHttpTask(wire: object, prefix: string, violations: Violations): HttpTask {
  const task = readFields(wire, prefix, violations);
  if ((task.body !== '' || task.secretBody) && BODILESS.includes(task.method)) {
    violations.add(prefix, 'body', `can't go with ${task.method}: leave it out, or use POST`);
  }
  const { headers: values, secretHeaders: marked, secrets: references } = task;
  checkNamedValues({ field: 'headers', values, marked, references }, prefix, violations);
  return task;
}

function readMethod(value: unknown, violations: Violations, prefix: string, field: string): string {
  const method = value === undefined || value === '' ? 'GET' : value;
  if (!METHODS.includes(method as string)) {
    violations.add(prefix, field, `must be one of ${METHODS.join(', ')}, not ${shown(method)}`);
  }
  return method as string;
}

function readHeaders(
  value: unknown,
  violations: Violations,
  prefix: string,
  field: string,
): Readonly<Record<string, string>> {
  const seen = new Set<string>();
  return violations.map(prefix, field, value, HTTP_HEADERS_MAX, (name, text) => {
    const lower = name.toLowerCase();
    if (seen.has(lower)) return 'appears twice: header names are case-insensitive';
    seen.add(lower);
    const problem = headerNameProblem(name);
    if (problem !== undefined) return problem;
    if (name.length > HTTP_HEADER_MAX_CHARACTERS || text.length > HTTP_HEADER_MAX_CHARACTERS) {
      return `is longer than ${HTTP_HEADER_MAX_CHARACTERS} characters`;
    }
    return HEADER_VALUE.test(text) ? undefined : 'has a value with control characters or beyond Latin-1';
  });
}

export function isHeaderValue(text: string): boolean {
  return text.length <= HTTP_HEADER_MAX_CHARACTERS && HEADER_VALUE.test(text);
}

function headerNameProblem(name: string): string | undefined {
  if (!HEADER_NAME.test(name)) return 'has a name that no header can have';
  return RESERVED_HEADERS.has(name.toLowerCase()) ? 'is set by the worker: leave it out' : undefined;
}

function readStatuses(value: unknown, violations: Violations, prefix: string, field: string): readonly StatusRange[] {
  const wires = violations.messages(prefix, field, value, STATUS_RANGES_MAX) as readonly WireStatusRange[];
  if (wires.length === 0) return SUCCESS;
  return wires.map((wire, index) => {
    const from = violations.integer(prefix, `${field}[${index}].from`, wire.from, STATUS_RULE);
    const to = violations.integer(prefix, `${field}[${index}].to`, wire.to, { ...STATUS_RULE, fallback: from });
    if (to < from)
      violations.add(prefix, `${field}[${index}].to`, `is below its start: ${from} to ${to} holds nothing`);
    return { from, to };
  });
}
