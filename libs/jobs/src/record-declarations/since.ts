// Whatever is added to a command after a release declares its feature level with one of these functions. Below that
// level the command is refused, because an older coordinator couldn't decode it, or would apply it differently.
import { neededLevel, NO_LEVELS } from './levels.js';
import type { Levels } from './levels.js';
import type { Shape } from './shape.js';

/** Declares the feature level of a field, of a variant of a `choice`, or of a command. */
export function since<Value>(level: number, shape: Shape<Value>): Shape<Value> {
  const { levels } = shape;
  return withLevels(shape, {
    ...levels,
    since: level,
    neededBy: (value) => Math.max(level, neededLevel(levels, value)),
  });
}

/** Declares the feature levels of the words that were added to a `word`. */
export function sinceWords<Word extends string>(
  added: Readonly<Partial<Record<NoInfer<Word>, number>>>,
  shape: Shape<Word>,
): Shape<Word> {
  const members = Object.entries<number | undefined>(added).map(
    ([word, level = 0]) => [word, { since: level }] as const,
  );
  return withLevels(shape, {
    members: { ...shape.levels.members, ...Object.fromEntries(members) },
    neededBy: (word) => added[word] ?? 0,
  });
}

/** Declares the feature level of some values of an older field, such as new syntax in a text. */
export function sinceIf<Value>(level: number, isNew: (value: Value) => boolean, shape: Shape<Value>): Shape<Value> {
  const { levels } = shape;
  return withLevels(shape, {
    ...levels,
    neededBy: (value) => Math.max(isNew(value) ? level : 0, neededLevel(levels, value)),
  });
}

/** Declares a value that the cluster itself has produced. Its content needs no level that isn't active already. */
export function fromCluster<Value>(shape: Shape<Value>): Shape<Value> {
  return withLevels<Value>(shape, NO_LEVELS);
}

function withLevels<Value>(shape: Shape<Value>, levels: Levels<Value>): Shape<Value> {
  return {
    write: (values) => shape.write(values),
    read: (column, count) => shape.read(column, count),
    mix: (lanes, value) => shape.mix(lanes, value),
    equal: (left, right) => shape.equal(left, right),
    levels,
  };
}
