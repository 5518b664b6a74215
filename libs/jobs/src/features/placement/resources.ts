/** Amounts by name: `cpu` in processors, to a thousandth; `memory` in bytes; all others in whole pieces. */
export type Resources = Readonly<Record<string, number>>;

type Labels = Readonly<Record<string, string>>;

/**
 * What a worker offers lies among its labels, under names that no user can give. So its description has the same form at every feature level, and
 * a session that was opened during an upgrade needn't be opened again.
 */
const OFFER_PREFIX = '!has.';

export function offerLabels(resources: Resources): Labels {
  return Object.fromEntries(Object.entries(resources).map(([name, amount]) => [OFFER_PREFIX + name, String(amount)]));
}

export function offeredResources(labels: Labels): Resources {
  const offers = Object.entries(labels).filter(([name]) => name.startsWith(OFFER_PREFIX));
  return Object.fromEntries(offers.map(([name, amount]) => [name.slice(OFFER_PREFIX.length), Number(amount)]));
}

/** Those that people gave. */
export function visibleLabels(labels: Labels): Labels {
  return Object.fromEntries(Object.entries(labels).filter(([name]) => !name.startsWith('!')));
}

/** What a worker with these labels has left of one resource. */
export function freeAmount(labels: Labels, held: Resources | undefined, name: string): number {
  return sum(Number(labels[OFFER_PREFIX + name] ?? 0), -amountOf(held, name));
}

/** Whether a worker with these labels has `wanted` beside what is `held`. */
export function hasResources(labels: Labels, wanted: Resources | undefined, held?: Resources): boolean {
  if (wanted === undefined) return true;
  for (const name in wanted) if ((wanted[name] as number) > freeAmount(labels, held, name)) return false;
  return true;
}

/** With `change` added or taken away; undefined when nothing is left. */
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

/** Exact to a thousandth, in whatever order amounts come and go. */
function sum(left: number, right: number): number {
  const plain = left + right;
  return Number.isInteger(plain) ? plain : Math.round(plain * 1_000) / 1_000;
}
