import type { FieldViolation } from '@synod/wire';
import { ContractError } from '../errors/errors.js';
import { VIOLATIONS_MAX } from '@synod/wire';

export interface TextRule {
  readonly maxCharacters: number;
  /** A pattern that non-empty text must match. */
  readonly pattern?: RegExp;
  /** A description of the pattern. It completes the error message "must be …". */
  readonly form?: string;
  readonly required?: boolean;
  /** Whether a violation quotes the text. That suits a name that is no secret, and that the sender may never have typed. */
  readonly quotesText?: boolean;
}

export interface IntegerRule {
  readonly min: number;
  readonly max: number;
  /** The value to use when the field is 0 or unset. If no fallback is given, 0 is validated like any other value. */
  readonly fallback?: number;
  readonly unit?: string;
}

const NONE: Readonly<Record<string, string>> = Object.freeze({});

/**
 * Collects all problems in a request so that the sender can fix them at once. The checks also verify types, because
 * JSON input has no schema and the wire library coerces values silently. Each check returns the value, or a harmless
 * substitute if the value is invalid.
 */
export class Violations {
  readonly #found: FieldViolation[] = [];
  #omitted = 0;

  get any(): boolean {
    return this.#found.length > 0;
  }

  /** `prefix` is the path of the message (`specs[3]`), `field` the name in the proto (`exec.command`). */
  add(prefix: string, field: string, description: string, reason?: string): void {
    if (this.#found.length >= VIOLATIONS_MAX) this.#omitted += 1;
    else this.#found.push({ field: pathOf(prefix, field), description, ...(reason !== undefined && { reason }) });
  }

  /** Adds the violations of a nested message that was checked separately. `prefix` is the path of that message. */
  addAll(prefix: string, nested: Violations): void {
    for (const { field, description, reason } of nested.#found) this.add(prefix, field, description, reason);
    this.#omitted += nested.#omitted;
  }

  /** One sentence that lists the first violations. */
  get summary(): string {
    const listed = this.#found.slice(0, 3).map(({ field, description }) => `${field}: ${description}`);
    const more = this.#found.length + this.#omitted - listed.length;
    return more > 0 ? `${listed.join('; ')}; and ${more} more.` : `${listed.join('; ')}.`;
  }

  /** Throws `invalidRequest` if any violation was added. */
  throwIfAny(): void {
    if (this.#found.length > 0)
      throw new ContractError({ code: 'invalidRequest', violations: this.#found }, this.summary);
  }

  text(prefix: string, field: string, value: unknown, rule: TextRule): string {
    if (value === '' || value === undefined || value === null) {
      if (rule.required === true) this.add(prefix, field, 'is missing: give a value');
      return '';
    }
    if (typeof value !== 'string') {
      this.add(prefix, field, `must be text, not ${typeof value}`);
      return '';
    }
    if (value.length > rule.maxCharacters) {
      this.add(
        prefix,
        field,
        `${subjectOf(value, rule)}has ${value.length} characters: shorten it to ${rule.maxCharacters}`,
      );
    } else if (rule.pattern !== undefined && !rule.pattern.test(value)) {
      this.add(prefix, field, `${subjectOf(value, rule)}must be ${rule.form ?? `of the form ${rule.pattern.source}`}`);
    } else if (value.includes('\0')) {
      this.add(prefix, field, 'contains a NUL byte: remove it');
    }
    return value;
  }

  integer(prefix: string, field: string, value: unknown, rule: IntegerRule): number {
    if ((value === undefined || value === null || value === 0) && rule.fallback !== undefined) return rule.fallback;
    const number = value ?? 0;
    if (typeof number !== 'number' || !Number.isSafeInteger(number) || number < rule.min || number > rule.max) {
      const unit = rule.unit === undefined ? '' : ` ${rule.unit}`;
      this.add(prefix, field, `must be an integer from ${rule.min} to ${rule.max}${unit}, not ${shown(value)}`);
      return rule.min;
    }
    return number;
  }

  flag(prefix: string, field: string, value: unknown): boolean {
    if (value === undefined || value === null) return false;
    if (typeof value !== 'boolean') this.add(prefix, field, `must be true or false, not ${shown(value)}`);
    return value === true;
  }

  /** Checks a non-negative 64-bit number, which arrives as decimal text. */
  unsigned(prefix: string, field: string, value: unknown, min = 0): number {
    const number = value === undefined || value === '' ? 0 : Number(value);
    if (!Number.isSafeInteger(number) || number < min) {
      this.add(prefix, field, `must be an integer from ${min} to 2^53 - 1, not ${shown(value)}`);
      return min;
    }
    return number;
  }

  /** Checks a 64-bit duration in milliseconds. */
  span(prefix: string, field: string, value: unknown, maxMs: number): number {
    const spanMs = this.unsigned(prefix, field, value);
    if (spanMs > maxMs) this.add(prefix, field, `is ${spanMs} ms: at most ${maxMs} ms are allowed`);
    return Math.min(spanMs, maxMs);
  }

  bytes(prefix: string, field: string, value: unknown, maxBytes: number): Uint8Array {
    if (value === undefined || value === null) return EMPTY_BYTES;
    // Under a test runner's jsdom, where a test client runs this code, a Buffer is no instance of Uint8Array.
    if (!(value instanceof Uint8Array) && !Buffer.isBuffer(value)) {
      this.add(prefix, field, `must be bytes, not ${typeof value}`);
      return EMPTY_BYTES;
    }
    if (value.length > maxBytes) {
      this.add(
        prefix,
        field,
        `has ${value.length} bytes; at most ${maxBytes} are allowed: keep large data in a store and pass its address`,
      );
      return EMPTY_BYTES;
    }
    return value;
  }

  list(prefix: string, field: string, value: unknown, maxItems: number): readonly unknown[] {
    if (value === undefined || value === null) return [];
    if (!Array.isArray(value)) {
      this.add(prefix, field, `must be a list, not ${typeof value}`);
      return [];
    }
    if (value.length > maxItems) this.add(prefix, field, `has ${value.length} items; at most ${maxItems} are allowed`);
    return value.length > maxItems ? [] : value;
  }

  /** Checks a list whose items must be objects. */
  messages(prefix: string, field: string, value: unknown, maxItems: number): readonly object[] {
    const items = this.list(prefix, field, value, maxItems);
    const isMessage = (item: unknown): item is object => typeof item === 'object' && item !== null;
    for (const [index, item] of items.entries()) {
      if (!isMessage(item)) this.add(prefix, `${field}[${index}]`, `must be an object, not ${shown(item)}`);
    }
    return items.filter(isMessage);
  }

  /** Checks a string-to-string map, calling `check` on each entry. Returns the map itself, not a copy. */
  map(
    prefix: string,
    field: string,
    value: unknown,
    maxEntries: number,
    check: (name: string, entry: string) => string | undefined,
  ): Readonly<Record<string, string>> {
    if (value === undefined || value === null) return NONE;
    if (typeof value !== 'object' || Array.isArray(value)) {
      this.add(prefix, field, 'must be a map of text to text');
      return NONE;
    }
    const names = Object.keys(value);
    if (names.length > maxEntries) {
      this.add(prefix, field, `has ${names.length} entries; at most ${maxEntries} are allowed`);
      return NONE;
    }
    const map = value as Record<string, string>;
    for (const name of names) {
      const entry: unknown = map[name];
      const problem = typeof entry === 'string' ? check(name, entry) : `must be text, not ${typeof entry}`;
      if (problem !== undefined) this.add(prefix, `${field}[${shown(name)}]`, problem);
    }
    return map;
  }
}

const EMPTY_BYTES = new Uint8Array(0);

/** Joins a message path and a field name into the path that a violation reports. */
export function pathOf(prefix: string, field: string): string {
  if (prefix === '') return field;
  return field === '' ? prefix : `${prefix}.${field}`;
}

/** Converts the name of a property to that of its field in the proto file. */
export function protoNameOf(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

/** Starts a violation with the quoted text, if the rule says so. A very long text keeps both of its ends. */
function subjectOf(text: string, { quotesText = false, maxCharacters }: TextRule): string {
  if (!quotesText) return '';
  const isVeryLong = text.length > 2 * maxCharacters;
  return `${JSON.stringify(isVeryLong ? `${text.slice(0, maxCharacters)}…${text.slice(-maxCharacters)}` : text)} `;
}

/** Formats a value for an error message: quoted, on one line, and at most 60 characters. */
export function shown(value: unknown): string {
  // JSON would show NaN and Infinity as null.
  const text = typeof value === 'number' ? String(value) : (JSON.stringify(value) ?? String(value));
  return text.length > 60 ? `${text.slice(0, 59)}…` : text;
}
