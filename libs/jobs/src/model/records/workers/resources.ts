/**
 * Amounts by resource name: `cpu` in processors (to a thousandth), `memory` in bytes, and all others in whole units.
 */
export type Resources = Readonly<Record<string, number>>;

type Labels = Readonly<Record<string, string>>;

/**
 * The prefix of the internal labels that store a worker's resources. Users can't set labels with this prefix. Labels
 * exist at every feature level (version of the replicated behaviour), so workers need not reconnect to announce their
 * resources after a cluster upgrade.
 */
const OFFER_PREFIX = '!has.';

export function offerLabels(resources: Resources): Labels {
  return Object.fromEntries(Object.entries(resources).map(([name, amount]) => [OFFER_PREFIX + name, String(amount)]));
}

export function offeredResources(labels: Labels): Resources {
  const offers = Object.entries(labels).filter(([name]) => name.startsWith(OFFER_PREFIX));
  return Object.fromEntries(offers.map(([name, amount]) => [name.slice(OFFER_PREFIX.length), Number(amount)]));
}

/** Returns the labels that users set, without the internal ones that start with `!`. */
export function visibleLabels(labels: Labels): Labels {
  return Object.fromEntries(Object.entries(labels).filter(([name]) => !name.startsWith('!')));
}

/**
 * Returns the free amount of the resource `name` on a worker: what the worker's labels offer, minus what its attempts
 * use (`held`).
 */
export function freeAmount(labels: Labels, held: Resources | undefined, name: string): number {
  return sum(Number(labels[OFFER_PREFIX + name] ?? 0), -amountOf(held, name));
}

/**
 * Whether a worker has enough free resources for `wanted`. The worker's labels say what it offers, and `held` is what
 * its attempts already use.
 */
export function hasResources(labels: Labels, wanted: Resources | undefined, held?: Resources): boolean {
  if (wanted === undefined) return true;
  for (const name in wanted) if ((wanted[name] as number) > freeAmount(labels, held, name)) return false;
  return true;
}

/** Adds `change` to `held`, or subtracts it if `sign` is -1. Returns undefined if nothing is left. */
export function withResources(
  held: Resources | undefined,
  change: Resources | undefined,
  sign: 1 | -1,
): Resources | undefined {
  if (change === undefined) return held;
  const sums = { ...held };
  for (const [name, amount] of Object.entries(change)) sums[name] = sum(amountOf(held, name), sign * amount);
  const left = Object.entries(sums).filter(([, amount]) => amount !== 0);
  return left.length === 0 ? undefined : Object.fromEntries(left);
}

function amountOf(resources: Resources | undefined, name: string): number {
  return resources !== undefined && Object.hasOwn(resources, name) ? (resources[name] as number) : 0;
}

/**
 * Adds two amounts and rounds to a thousandth, so that totals don't depend on the order of additions and subtractions.
 */
function sum(left: number, right: number): number {
  const plain = left + right;
  return Number.isInteger(plain) ? plain : Math.round(plain * 1_000) / 1_000;
}
