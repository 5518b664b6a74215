import { COMPARISON_SIGNS, isOrdering, literalOf, signHolds } from '../workflows/comparison.js';

/** The pseudo-label by which a constraint refers to the worker's id. */
export const WORKER_ID_LABEL = 'synod.worker';

/**
 * A parsed constraint on a worker label, such as `os != windows`, `zone in (a, b)`, `ssd exists` or `driver >= 1.2`.
 */
export interface Constraint {
  readonly label: string;
  /** Tests the label's value, which is undefined if the worker doesn't have the label. */
  readonly accepts: (value: string | undefined) => boolean;
  /**
   * An example of a label value that satisfies the constraint, shown in hints to the user. Undefined if the constraint
   * is satisfied without the label.
   */
  readonly example: string | undefined;
}

const COMPARISON = new RegExp(`^(version +)?(${COMPARISON_SIGNS})(.+)$`);
const VERSION = /^v?(\d{1,15}(?:\.\d{1,15})*)(?:[-+].*)?$/;

/** Parses a constraint. Returns undefined if the text is invalid. */
export function parseConstraint(text: string): Constraint | undefined {
  const [, label, rest = ''] = /^([A-Za-z0-9][\w.:/-]*) *(.*)$/.exec(text.trim()) ?? [];
  if (label === undefined) return undefined;
  if (rest === 'exists') return { label, accepts: (value) => value !== undefined, example: 'true' };
  if (rest === 'not exists') return { label, accepts: (value) => value === undefined, example: undefined };
  const [, not, listed] = /^(not )?in\b *(.+)$/.exec(rest) ?? [];
  if (listed !== undefined) return oneOf(label, listed.replace(/^[([](.*)[)\]]$/, '$1').split(','), not === undefined);
  const [, version, sign, right = ''] = COMPARISON.exec(rest) ?? [];
  if (sign === undefined) return undefined;
  if (version === undefined && !isOrdering(sign)) return oneOf(label, [right], sign !== '!=');
  return ofVersion(label, sign, versionOf(literalOf(right)));
}

function oneOf(label: string, texts: readonly string[], isWanted: boolean): Constraint | undefined {
  const values = texts.map(literalOf);
  if (values.includes(undefined)) return undefined;
  return { label, accepts: (value) => values.includes(value) === isWanted, example: isWanted ? values[0] : undefined };
}

function ofVersion(label: string, sign: string, wanted: readonly number[] | undefined): Constraint | undefined {
  if (wanted === undefined) return undefined;
  const accepts = (value: string | undefined): boolean => {
    const given = versionOf(value);
    if (given === undefined) return false;
    const longer = given.length > wanted.length ? given : wanted;
    const differences = longer.map((_, at) => (given[at] ?? 0) - (wanted[at] ?? 0));
    return signHolds(sign, differences.find((difference) => difference !== 0) ?? 0);
  };
  return { label, accepts, example: [wanted.join('.'), `${wanted.join('.')}.1`, '0'].find(accepts) };
}

/** Parses a version such as `v1.2.3` into numbers, ignoring any suffix after `-` or `+`. */
function versionOf(text = ''): readonly number[] | undefined {
  return VERSION.exec(text)?.[1]?.split('.').map(Number);
}

const MAX_PARSED = 4_096;
/** A cache of parsed constraints. Its contents never affect a result. */
const parsed = new Map<string, Constraint | undefined>();

/** Whether the worker satisfies the constraint. No worker satisfies an invalid constraint. */
export function meetsConstraint(
  { labels, workerId }: { readonly labels: Readonly<Record<string, string>>; readonly workerId?: string },
  text: string,
): boolean {
  if (!parsed.has(text)) {
    if (parsed.size >= MAX_PARSED) parsed.clear();
    parsed.set(text, parseConstraint(text));
  }
  const constraint = parsed.get(text);
  if (constraint === undefined) return false;
  const { label, accepts } = constraint;
  if (label === WORKER_ID_LABEL) return accepts(workerId);
  return accepts(Object.hasOwn(labels, label) ? labels[label] : undefined);
}
