// A namespace import lets the bundler drop the unused parts of zod, which makes the CLI start a quarter faster.
import * as z from 'zod';
import { decodeDuration, formatDuration, missingUnit } from './duration.js';
import { decodeSize, formatSize } from './size.js';

/** One option of an app or command: a flag, an environment variable and a key of the YAML file. */
export interface OptionDefinition<T> {
  readonly summary: string;
  /** The flag name and YAML key, without leading dashes. If undefined, the option's key in kebab-case is used. */
  readonly flag: string | undefined;
  /** The heading under which `--help` lists the option. */
  readonly group: string;
  /** The placeholder for the value in `--help`, such as `host:port`. Undefined for a boolean flag. */
  readonly valueName: string | undefined;
  /** The unit of a numeric option, such as `attempts`. */
  readonly unit: string | undefined;
  /** Describes a valid value for error messages, such as `an integer from 1 to 10000`. */
  readonly expectation: string;
  /**
   * A function that explains why a value was rejected, more specifically than `expectation` does. It returns undefined
   * if it has nothing to add.
   */
  readonly complaint: ((written: unknown) => string | undefined) | undefined;
  /** The allowed range or choices, for `--help`. Empty if the value is unrestricted. */
  readonly range: string;
  readonly defaultValue: T | undefined;
  readonly defaultText: string | undefined;
  readonly required: boolean;
  /** If true, the values of a repeated flag are joined. Otherwise, repeating the flag is an error. */
  readonly repeatable: boolean;
  /** If true, the value never appears in help, logs or errors. Used for tokens and passwords. */
  readonly secret: boolean;
  /** Converts the text of a flag or environment variable to the value that `schema` validates. */
  readonly decode: (text: string) => unknown;
  /** Validates the option's value, which comes either from `decode` or directly from the YAML file. */
  readonly schema: z.ZodType<unknown>;
}

export type OptionDefinitions = Readonly<Record<string, OptionDefinition<unknown>>>;

/** The values of all options, by their keys. */
export type ResolvedOptions<D extends OptionDefinitions> = {
  readonly [K in keyof D]: D[K] extends OptionDefinition<infer T> ? T : never;
};

export interface CommonSettings<T> {
  readonly summary: string;
  readonly default?: T;
  /**
   * The text that `--help` and the documentation show instead of the default value. Use it for a default that differs
   * between machines.
   */
  readonly defaultText?: string;
  /** If true, the option has no default and must be given. */
  readonly required?: boolean;
  readonly flag?: string;
  readonly group?: string;
  readonly valueName?: string;
}

/** An option's value type. It includes undefined unless the option has a default or is required. */
type ValueOf<T, S> = S extends { readonly default: unknown } | { readonly required: true } ? T : T | undefined;

interface Shape<T> {
  readonly valueName?: string | undefined;
  readonly unit?: string | undefined;
  readonly expectation: string;
  readonly complaint?: (written: unknown) => string | undefined;
  readonly range?: string;
  readonly defaultText?: (value: T) => string;
  readonly repeatable?: boolean;
  readonly secret?: boolean;
  readonly decode: (text: string) => unknown;
  readonly schema: z.ZodType<unknown>;
}

function build<T, S extends CommonSettings<T>>(settings: S, shape: Shape<T>): OptionDefinition<ValueOf<T, S>> {
  const defaultValue = settings.default;
  const show = shape.defaultText ?? String;
  return {
    summary: settings.summary,
    flag: settings.flag,
    group: settings.group ?? 'Options',
    valueName: shape.valueName === undefined ? undefined : (settings.valueName ?? shape.valueName),
    unit: shape.unit,
    expectation: shape.expectation,
    complaint: shape.complaint,
    range: shape.range ?? '',
    defaultValue: defaultValue,
    defaultText: settings.defaultText ?? (defaultValue === undefined ? undefined : show(defaultValue)),
    required: settings.required ?? false,
    repeatable: shape.repeatable ?? false,
    secret: shape.secret ?? false,
    decode: shape.decode,
    schema: shape.schema,
  };
}

const asIs = (text: string): string => text;
const decodeInteger = (text: string): unknown => (/^-?\d{1,16}$/.test(text.trim()) ? Number(text) : text);
const decodeList = (text: string): string[] =>
  text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');

export interface StringSettings extends CommonSettings<string> {
  /** If true, the value never appears in `--help` or logs. */
  readonly secret?: boolean;
  readonly maxLength?: number;
  readonly pattern?: RegExp;
  /** Describes `pattern` for users, such as `letters, digits and dashes`. */
  readonly patternText?: string;
}

function string<const S extends StringSettings>(settings: S): OptionDefinition<ValueOf<string, S>> {
  const maxLength = settings.maxLength ?? 4096;
  const base = z.string().min(1).max(maxLength);
  return build<string, S>(settings, {
    valueName: 'text',
    expectation: settings.patternText ?? `a text of 1 to ${maxLength} characters`,
    range: settings.patternText ?? '',
    secret: settings.secret ?? false,
    decode: asIs,
    schema: settings.pattern === undefined ? base : base.regex(settings.pattern),
  });
}

export interface IntegerSettings extends CommonSettings<number> {
  readonly min: number;
  readonly max: number;
  readonly unit: string;
}

function integer<const S extends IntegerSettings>(settings: S): OptionDefinition<ValueOf<number, S>> {
  return build<number, S>(settings, {
    valueName: 'number',
    unit: settings.unit,
    expectation: `an integer from ${settings.min} to ${settings.max} (${settings.unit})`,
    range: `${settings.min} to ${settings.max}`,
    decode: decodeInteger,
    schema: z.int().min(settings.min).max(settings.max),
  });
}

export interface BooleanSettings extends CommonSettings<boolean> {
  readonly default?: boolean;
}

/** A boolean flag: `--name` sets it to true and `--no-name` to false. It defaults to false. */
function boolean(settings: BooleanSettings): OptionDefinition<boolean> {
  return build<boolean, BooleanSettings & { default: boolean }>(
    { ...settings, default: settings.default ?? false },
    { valueName: undefined, expectation: 'true or false', decode: decodeBoolean, schema: z.boolean() },
  );
}

function decodeBoolean(text: string): unknown {
  const word = text.trim().toLowerCase();
  if (['true', '1', 'yes', 'on'].includes(word)) return true;
  return ['false', '0', 'no', 'off'].includes(word) ? false : text;
}

export interface ChoiceSettings<C extends string> extends CommonSettings<C> {
  readonly choices: readonly [C, ...C[]];
}

function choice<const C extends string, const S extends ChoiceSettings<C>>(
  settings: S & ChoiceSettings<C>,
): OptionDefinition<ValueOf<C, S>> {
  return build<C, S>(settings, {
    valueName: 'choice',
    expectation: `one of ${settings.choices.join(', ')}`,
    range: settings.choices.join(', '),
    decode: asIs,
    schema: z.preprocess((word) => matchChoice(word, settings.choices), z.enum(settings.choices)),
  });
}

/** Returns the choice that matches the word case-insensitively, or the word itself if none does. */
export function matchChoice(word: unknown, choices: readonly string[]): unknown {
  return choices.find((choice) => choice.toLowerCase() === String(word).toLowerCase()) ?? word;
}

export interface DurationSettings extends CommonSettings<number> {
  readonly minMs: number;
  readonly maxMs: number;
}

/** A duration in milliseconds, written with its unit: `500ms`, `10s`, `5m`, `24h`, `7d`. */
function durationMs<const S extends DurationSettings>(settings: S): OptionDefinition<ValueOf<number, S>> {
  const range = `${formatDuration(settings.minMs)} to ${formatDuration(settings.maxMs)}`;
  return build<number, S>(settings, {
    valueName: 'duration',
    unit: 'with its unit: 500ms, 10s, 5m, 24h',
    expectation: `a duration from ${range}, such as 500ms, 10s or 5m`,
    range,
    defaultText: formatDuration,
    complaint: missingUnit,
    decode: asIs,
    schema: z.preprocess(decodeDuration, z.int().min(settings.minMs).max(settings.maxMs)),
  });
}

export interface SizeSettings extends CommonSettings<number> {
  readonly minBytes: number;
  readonly maxBytes: number;
}

/** Defines an option whose value is a size in bytes, written as `64Mi`, `2g` or a plain number. */
function size<const S extends SizeSettings>(settings: S): OptionDefinition<ValueOf<number, S>> {
  const range = `${formatSize(settings.minBytes)} to ${formatSize(settings.maxBytes)}`;
  return build<number, S>(settings, {
    valueName: 'size',
    unit: 'bytes, or with a unit: 512Mi, 2Gi',
    expectation: `a size from ${range}, such as 512Mi or 2Gi`,
    range,
    defaultText: formatSize,
    decode: asIs,
    schema: z.preprocess(decodeSize, z.int().min(settings.minBytes).max(settings.maxBytes)),
  });
}

export interface ListSettings extends CommonSettings<readonly string[]> {
  readonly maxItems?: number;
}

const listOf = (item: z.ZodType<string>, maxItems: number): z.ZodType<unknown> =>
  z.preprocess((value) => (typeof value === 'string' ? decodeList(value) : value), z.array(item).min(1).max(maxItems));

/** A comma-separated list of strings. The flag may be repeated, and the YAML file may use a list. */
function list<const S extends ListSettings>(settings: S): OptionDefinition<ValueOf<readonly string[], S>> {
  const maxItems = settings.maxItems ?? 256;
  return build<readonly string[], S>(settings, {
    valueName: 'a,b,…',
    expectation: `a list of 1 to ${maxItems} texts with commas between them`,
    defaultText: (items) => items.join(','),
    repeatable: true,
    decode: decodeList,
    schema: listOf(z.string().min(1).max(4096), maxItems),
  });
}

const ADDRESS = z.string().refine(isAddress);

/** Whether the text is `host:port`. An IPv6 address must be in brackets. */
export function isAddress(text: string): boolean {
  const port = /^(?:\[[0-9a-fA-F:.]+\]|[^\s:/[\],]+):(\d{1,5})$/.exec(text)?.[1];
  return port !== undefined && Number(port) <= 65_535;
}

/** Defines an option whose value is one `host:port` address. */
function address<const S extends CommonSettings<string>>(settings: S): OptionDefinition<ValueOf<string, S>> {
  return build<string, S>(settings, {
    valueName: 'host:port',
    expectation: 'host:port, such as 127.0.0.1:7401',
    decode: asIs,
    schema: ADDRESS,
  });
}

/** A comma-separated list of `host:port` addresses. The flag may be repeated, and the YAML file may use a list. */
function addresses<const S extends ListSettings>(settings: S): OptionDefinition<ValueOf<readonly string[], S>> {
  return build<readonly string[], S>(settings, {
    valueName: 'host:port,…',
    expectation: 'host:port addresses with commas between them, such as 127.0.0.1:7401,127.0.0.1:7402',
    defaultText: (items) => items.join(','),
    repeatable: true,
    decode: decodeList,
    schema: listOf(ADDRESS, settings.maxItems ?? 256),
  });
}

/** Defines an option whose value is an `http:` or `https:` URL. */
function url<const S extends CommonSettings<string>>(settings: S): OptionDefinition<ValueOf<string, S>> {
  return build<string, S>(settings, {
    valueName: 'url',
    expectation: 'a URL that begins with http:// or https://',
    decode: asIs,
    schema: z.url({ protocol: /^https?$/ }),
  });
}

export interface KeyValuesSettings extends CommonSettings<Readonly<Record<string, string>>> {
  readonly maxItems?: number;
}

function decodeKeyValues(text: string): unknown {
  const pairs = decodeList(text).map((item) => [item.slice(0, item.indexOf('=')), item.slice(item.indexOf('=') + 1)]);
  const keys = pairs.map(([key]) => key);
  const broken = decodeList(text).some((item) => item.indexOf('=') < 1) || new Set(keys).size !== keys.length;
  return broken ? text : Object.fromEntries(pairs as [string, string][]);
}

/** Comma-separated `k=v` pairs with unique keys. The flag may be repeated, and the YAML file may use a mapping. */
function keyValues<const S extends KeyValuesSettings>(
  settings: S,
): OptionDefinition<ValueOf<Readonly<Record<string, string>>, S>> {
  const maxItems = settings.maxItems ?? 64;
  const record = z.record(z.string().min(1).max(256), z.string().max(4096));
  return build<Readonly<Record<string, string>>, S>(settings, {
    valueName: 'k=v,…',
    expectation: `1 to ${maxItems} pairs key=value with commas between them, each key once`,
    defaultText: (pairs) =>
      Object.entries(pairs)
        .map(([key, value]) => `${key}=${value}`)
        .join(','),
    repeatable: true,
    decode: decodeKeyValues,
    schema: z.preprocess(
      (value) => (typeof value === 'string' ? decodeKeyValues(value) : value),
      record.refine((pairs) => Object.keys(pairs).length <= maxItems),
    ),
  });
}

/**
 * Functions that define an option, one for each type of value. Each function takes settings that include a `summary`.
 * The option's value may be undefined unless the settings include a `default` or `required: true`.
 */
export const option = { string, integer, boolean, choice, durationMs, size, list, address, addresses, url, keyValues };
