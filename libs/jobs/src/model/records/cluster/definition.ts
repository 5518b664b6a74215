import { count, flag, optional, text, word } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { since } from '../../../record-declarations/since.js';

/** The kinds of definition, in the order in which to create them: a schedule may rely on all the others. */
export const DEFINITION_KINDS = ['workdays', 'queue', 'limit', 'notification', 'schedule'] as const;
export const definitionKind = word(...DEFINITION_KINDS);
export type DefinitionKind = ValueOf<typeof definitionKind>;

/** Identifies a schedule, a queue's settings, a named limit, a set of working days or a notification. */
export interface DefinitionId {
  readonly kind: DefinitionKind;
  readonly name: string;
}

export function definitionKey({ kind, name }: DefinitionId): string {
  return `${kind} ${name}`;
}

export const applyTerms = since(
  10,
  record({
    /** The set to apply the definition under, or to prune it from. Empty leaves an applied definition in its set. */
    set: text,
    /** If set, the command is refused unless the definition still has the revision that a plan returned. */
    ifRevision: optional(count),
    /** If true, the command overrides a conflict. */
    force: flag,
    /** If true, a queue or named limit starts paused when it is created. */
    pausesQueue: flag,
  }),
);
/** Marks a command that sets or deletes a definition as part of an apply. Available since feature level 10. */
export type ApplyTerms = ValueOf<typeof applyTerms>;

export const appliedRecord = record({
  order: count,
  kind: definitionKind,
  name: text,
  /** The set that the definition was applied under. Empty if it is in no set. */
  set: text,
  /** Changes with the definition and with its set. Pausing the definition leaves it as it is. */
  revision: count,
  /** The latest change to the definition since it was last applied. `by` is empty if the caller is unknown. */
  edit: optional(record({ by: text, atMs: count })),
});
/** What the cluster remembers about an applied definition. The record is removed together with the definition. */
export type AppliedRecord = ValueOf<typeof appliedRecord>;

export const definitionConflict = record({
  /**
   * `edited`: the definition was changed after it was applied. `notApplied`: it exists, but was never applied.
   * `otherSet`: it belongs to another set.
   */
  cause: word('edited', 'notApplied', 'otherSet'),
  kind: definitionKind,
  name: text,
  set: text,
  edit: appliedRecord.fields.edit,
});
/** Why applying or pruning a definition would overwrite somebody else's work. */
export type DefinitionConflict = ValueOf<typeof definitionConflict>;
