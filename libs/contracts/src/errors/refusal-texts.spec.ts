import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandRefusal } from '@synod/jobs';
import { CommandRefusedError, describeError } from '../index.js';

/** The declaration of the refusals is read as text, so that a new refusal is tested without being listed here. */
const DECLARATIONS = readFileSync(join(__dirname, '../../../jobs/src/model/commands/replies.ts'), 'utf8');
const CODES = [...DECLARATIONS.matchAll(/code: only\('(\w+)'\)/g)].map(([, code = '']) => code);

const LISTS = ['names', 'known', 'paths', 'scheduleIds', 'dependentIds'];
const SPECIAL_FIELDS: Readonly<Record<string, object>> = {
  definitionConflict: { conflict: { cause: 'otherSet', kind: 'schedule', name: 'nightly', set: 'production' } },
  retryRefused: { cause: 'entryUnknown' },
  messageUndeliverable: { cause: 'finished' },
  payloadUnchangeable: { cause: 'journal' },
  valueExpired: { use: 'journal' },
  secretIncomplete: { missing: 'value' },
  secretUnfit: { problem: 'size' },
  memoryFull: { kind: 'heap' },
  definitionsFull: { kind: 'heap' },
};

/** Returns a refusal with this code, in which every other field has a plain value. */
function refusalWith(code: string): CommandRefusal {
  const given: Record<string, unknown> = { code, ...SPECIAL_FIELDS[code] };
  const valueOf = (field: string) =>
    LISTS.includes(field) ? ['a', 'b'] : /(Id|name|Key|queue|sha256)$/i.test(field) ? 'a' : 2;
  return new Proxy(given, { get: (_, field: string) => given[field] ?? valueOf(field) }) as unknown as CommandRefusal;
}

const messageOf = (refusal: CommandRefusal) => describeError(new CommandRefusedError(refusal))?.message;

it('the refusals about waits are among those that are tested', () => {
  expect(CODES).toEqual(expect.arrayContaining(['upstreamUnknown', 'upstreamCycle', 'upstreamInUse', 'waitsChanged']));
});

it.each(CODES)('the refusal %s is a sentence without JSON or internal names', (code) => {
  const message = messageOf(refusalWith(code));
  expect(message).toMatch(/\w \w/);
  expect(message).not.toMatch(/[{[]"|\[object|undefined|NaN|command refused/);
});

it.each([
  [['a'], 1, 'a.'],
  [[], 2, "2 that your token can't read."],
  [['a'], 3, "a and 2 that your token can't read."],
  [Array.from({ length: 20 }, () => 'a'), 23, 'a and 3 more.'],
])(
  'the refusal to delete a schedule tells hidden dependents from further ones: %j of %d',
  (dependentIds, count, text) => {
    expect(messageOf({ code: 'upstreamInUse', scheduleId: 's', dependentIds, count })).toContain(text);
  },
);

it('the refusal to retry a job that has cleaned up says how to repeat only its undos', () => {
  const message = messageOf({ code: 'retryRefused', jobId: 'a', cause: 'cleanedUp', names: [], nameCount: 0 });
  expect(message).toContain('--from');
});
