import { ENUM_NAMES } from '@synod/wire';

/**
 * Maps an enum's JSON names to its protobuf names. The UNSPECIFIED value is left out, because JSON expresses it by
 * omitting the property.
 */
export function enumValuesOf(enumName: string): Readonly<Record<string, string>> {
  return ENUM_NAMES[enumName as keyof typeof ENUM_NAMES];
}

const pairs = Object.values(ENUM_NAMES).flatMap((words) => Object.entries<string>(words));

/** Maps the protobuf name of every enum value to its JSON name. */
export const JSON_NAME_OF: ReadonlyMap<unknown, string> = new Map(pairs.map(([word, name]) => [name, word]));

/** The HTTP status code for each gRPC status name. */
const HTTP_STATUS_OF: Readonly<Record<string, string>> = {
  INVALID_ARGUMENT: '400',
  NOT_FOUND: '404',
  ALREADY_EXISTS: '409',
  ABORTED: '409',
  FAILED_PRECONDITION: '409',
  OUT_OF_RANGE: '410',
  RESOURCE_EXHAUSTED: '429',
  UNAVAILABLE: '503',
};

/**
 * Maps an enum value's name without its prefix, such as `TIMED_OUT`, to its JSON name. The comments in the protos use
 * these short names instead of full ones such as `ATTEMPT_STATE_TIMED_OUT`.
 */
const SHORT_NAMES = new Map(
  pairs.map(([word]) => [word.replaceAll(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase(), word]),
);

/** Rewrites the protobuf field names, enum values and gRPC statuses in a text to their JSON and HTTP equivalents. */
export function withJsonNames(text: string): string {
  return text
    .replace(/\b[a-z]+(?:_[a-z0-9]+)+\b/g, (name) => camelCase(name))
    .replace(
      /\b[A-Z]+(?:_[A-Z]+)*\b/g,
      (name) => HTTP_STATUS_OF[name] ?? JSON_NAME_OF.get(name) ?? SHORT_NAMES.get(name) ?? name,
    );
}

/** Converts `specs[3].exec.start_to_close` to `specs[3].exec.startToClose`. */
export function camelCase(path: string): string {
  return path.replace(/_([a-z0-9])/g, (_, letter: string) => letter.toUpperCase());
}
