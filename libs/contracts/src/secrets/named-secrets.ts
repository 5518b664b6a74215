import { SECRET_MASK } from '@synod/jobs';
import type { ValueFacts } from '@synod/jobs';
import { SECRET_NAME_MAX_CHARACTERS, SECRET_QUEUES_MAX, SECRET_VALUE_MAX_BYTES } from '@synod/wire';
import type { WireSetSecretRequest } from '@synod/wire';
import { isHeaderValue } from '../specs/http-task.js';
import { QUEUE_RULE } from '../validation/rules.js';
import { IS_MASK, SECRET_NAME } from './secrets.js';
import { Violations } from '../validation/violations.js';
import type { TextRule } from '../validation/violations.js';

const NAME_RULE: TextRule = {
  maxCharacters: SECRET_NAME_MAX_CHARACTERS,
  pattern: SECRET_NAME,
  form: 'ASCII: a letter, digit or "_", then letters, digits, "_", "." or "-"',
  required: true,
};

/** A request to set a secret. What is undefined stays as it is. */
export interface SecretUpdate {
  readonly name: string;
  readonly value: string | undefined;
  /** Sorted, without duplicates, and not empty. */
  readonly queues: readonly string[] | undefined;
}

/** Throws `invalidRequest`, listing every problem. No message quotes the value. */
export function secretUpdateFromWire(request: WireSetSecretRequest): SecretUpdate {
  const violations = new Violations();
  const { value } = request;
  const name = violations.text('', 'name', request.name, NAME_RULE);
  const queues = violations
    .list('', 'queues', request.queues, SECRET_QUEUES_MAX)
    .map((queue, index) => violations.text('', `queues[${index}]`, queue, { ...QUEUE_RULE, required: true }));
  const problem = value === undefined ? undefined : valueProblem(value);
  if (problem !== undefined) violations.add('', 'value', problem);
  if (value === undefined && request.queues.length === 0) {
    violations.add('', 'value', 'is missing: give a value, queues or both');
  }
  violations.throwIfAny();
  return { name, value, queues: queues.length === 0 ? undefined : [...new Set(queues)].sort() };
}

export function secretNameFromWire(request: { readonly name: string }): string {
  const violations = new Violations();
  const name = violations.text('', 'name', request.name, NAME_RULE);
  violations.throwIfAny();
  return name;
}

export function factsOfValue(value: string): ValueFacts {
  return { jsonBytes: Buffer.byteLength(JSON.stringify(value)), fitsHeader: isHeaderValue(value) };
}

function valueProblem(value: string): string | undefined {
  if (value.trim() === '') return 'is empty: check the variable or the command that it came from';
  if (value.includes('\0')) return 'contains a NUL byte, which no variable can hold: encode it in base64';
  if (value === SECRET_MASK) return IS_MASK;
  return Buffer.byteLength(value) > SECRET_VALUE_MAX_BYTES
    ? `is longer than ${SECRET_VALUE_MAX_BYTES} bytes`
    : undefined;
}
