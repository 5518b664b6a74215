import { parseConstraint } from '@synod/jobs';
import type { Resources } from '@synod/jobs';
import { DEMANDS_MAX, GPUS_MAX, LABELS_MAX, MEMORY_MIN_BYTES } from '@synod/wire';
import type { Rule } from '../validation/reader.js';
import { shown } from '../validation/violations.js';

// Validates the resources and constraints that a job requires, and the resources that a worker offers.

const CONSTRAINT_RULE = { maxCharacters: 1_000, required: true };
/** The largest resource amount (one pebibyte), small enough that sums remain exact integers. */
export const AMOUNT_MAX = 2 ** 50;
export const CPUS_MAX = 100_000;
export const RESOURCE_NAME_RULE = {
  pattern: /^[A-Za-z][\w./-]{0,63}$/,
  form: 'up to 64 ASCII letters, digits, ".", "_", "-" or "/"',
};
export const CORRECT_NAMES: Readonly<Record<string, string>> = {
  cpus: 'cpu',
  gpus: 'gpu',
  mem: 'memory',
  ram: 'memory',
};

/** Describes what is wrong with a resource's name or amount. Returns undefined if both are valid. */
export function resourceProblem(name: string, amount: unknown): string | undefined {
  if (!RESOURCE_NAME_RULE.pattern.test(name)) return `needs a name of ${RESOURCE_NAME_RULE.form}`;
  if (Object.hasOwn(CORRECT_NAMES, name)) return `is called ${CORRECT_NAMES[name]}`;
  const number = typeof amount === 'number' ? amount : NaN;
  if (number === 0) return undefined;
  if (name === 'cpu') {
    const isFit = number > 0 && number <= CPUS_MAX && Math.round(number * 1_000) / 1_000 === number;
    return isFit
      ? undefined
      : `must be a number of processors such as 2 or 0.25, with up to three decimals, not ${shown(amount)}`;
  }
  const min = name === 'memory' ? MEMORY_MIN_BYTES : 1;
  const max = name === 'gpu' ? GPUS_MAX : AMOUNT_MAX;
  if (Number.isInteger(number) && number >= min && number <= max) return undefined;
  return name === 'memory'
    ? `must be a size from 1Mi on, not ${shown(amount)} bytes`
    : `must be a whole number from 0 to ${max}, not ${shown(amount)}`;
}

/** A rule for a map of resource amounts. Amounts of 0 are dropped, and an empty map becomes undefined. */
const resources =
  (most: number): Rule<Resources | undefined> =>
  (value, violations, prefix, field) => {
    const given = Object.entries((value ?? {}) as Resources);
    if (given.length === 0) return undefined;
    if (given.length > most) violations.add(prefix, field, `has ${given.length} entries; at most ${most} are allowed`);
    for (const [name, amount] of given) {
      const problem = resourceProblem(name, amount);
      if (problem !== undefined) violations.add(prefix, `${field}[${shown(name)}]`, problem);
    }
    const nonZero = given.filter(([, amount]) => amount !== 0);
    return nonZero.length === 0 ? undefined : Object.fromEntries(nonZero);
  };

export const wantedResources = resources(DEMANDS_MAX);
export const workerResources = resources(LABELS_MAX);

export const constraints: Rule<readonly string[] | undefined> = (value, violations, prefix, field) => {
  const given = violations.list(prefix, field, value, DEMANDS_MAX);
  if (given.length === 0) return undefined;
  return given.map((item, index) => {
    const text = violations
      .text(prefix, `${field}[${index}]`, item, CONSTRAINT_RULE)
      .slice(0, CONSTRAINT_RULE.maxCharacters)
      .trim();
    if (parseConstraint(text) === undefined) {
      const forms = '"os = linux", "os != windows", "zone in (a, b)", "ssd exists" or "driver >= 1.2"';
      violations.add(prefix, `${field}[${index}]`, `must be like ${forms}, not ${shown(text)}`);
    }
    return text;
  });
};
