import type { Placement, PlacementOptions, PlacementPolicy, PlacementRequest } from '@synod/jobs';
import type { WireJobSpec } from '@synod/wire';
import { placementPolicies } from '../enums.js';
import { LABEL_NAME_MAX_CHARACTERS } from '@synod/wire';
import { QUALIFIED_NAME, QUALIFIED_NAME_FORM } from '../validation/rules.js';
import { enumValue } from '../validation/reader.js';
import { pathOf } from '../validation/violations.js';
import type { Violations } from '../validation/violations.js';

type WireOptions = NonNullable<WireJobSpec['placementOptions']>;
type WirePlacement = Pick<WireJobSpec, 'placement' | 'placementOptions'>;

const CHOICES_RULE = { min: 2, max: 16, fallback: 2 };
const LOAD_FACTOR_RULE = { min: 101, max: 1_000, fallback: 125, unit: 'percent' };
const SPREAD_LABEL_RULE = {
  maxCharacters: LABEL_NAME_MAX_CHARACTERS,
  pattern: QUALIFIED_NAME,
  form: QUALIFIED_NAME_FORM,
};

/** The placement policy that each option belongs to. */
const POLICY_OF: Readonly<Record<keyof PlacementOptions, PlacementPolicy>> = {
  choices: 'powerOfChoices',
  loadFactorPercent: 'boundedHash',
  spreadLabel: 'spread',
};
const WIRE_NAMES: Readonly<Record<keyof PlacementOptions, string>> = {
  choices: 'choices',
  loadFactorPercent: 'load_factor_percent',
  spreadLabel: 'spread_label',
};

/**
 * Reads a job's placement policy (how its worker is chosen) from a request. A job that names no policy gets
 * `leastLoaded`, which the queue's policy may override later. If the job explicitly names `leastLoaded`, `ownPlacement`
 * is set so that the queue's policy doesn't override it.
 */
export function readPlacement(wire: WirePlacement, prefix: string, violations: Violations): PlacementRequest {
  const policy = readPolicy(wire.placement, violations, prefix, 'placement');
  const options = readOptions(wire.placementOptions, policy ?? 'leastLoaded', prefix, violations);
  return {
    placement: policy ?? 'leastLoaded',
    ...(options === undefined ? {} : { placementOptions: options }),
    ...(policy === 'leastLoaded' ? { ownPlacement: true } : {}),
  };
}

/**
 * Reads a placement policy (how workers are chosen) and its options. Returns undefined if the request names no policy.
 */
export function readGivenPlacement(wire: WirePlacement, prefix: string, violations: Violations): Placement | undefined {
  const wish = readPlacement(wire, prefix, violations);
  if (isPlacementOpen(wish)) return undefined;
  const { placement: policy, placementOptions: options } = wish;
  return options === undefined ? { policy } : { policy, options };
}

const readPolicy = enumValue(placementPolicies, undefined);

/** Reads the options of `policy`. Returns undefined if none is set, in which case the defaults apply. */
function readOptions(
  wire: WireOptions | null | undefined,
  policy: PlacementPolicy,
  prefix: string,
  violations: Violations,
): PlacementOptions | undefined {
  if (!wire) return undefined;
  const given: PlacementOptions = {
    ...(wire.choices ? { choices: wire.choices } : {}),
    ...(wire.loadFactorPercent ? { loadFactorPercent: wire.loadFactorPercent } : {}),
    ...(wire.spreadLabel ? { spreadLabel: wire.spreadLabel } : {}),
  };
  const names = Object.keys(given) as (keyof PlacementOptions)[];
  for (const name of names) {
    if (POLICY_OF[name] === policy) continue;
    const owner = placementPolicies.toWire[POLICY_OF[name]].replace('PLACEMENT_POLICY_', '');
    violations.add(
      prefix,
      `placement_options.${WIRE_NAMES[name]}`,
      `is for ${owner}: set that placement, or leave it out`,
    );
  }
  if (names.length === 0) return undefined;
  const at = pathOf(prefix, 'placement_options');
  if (given.choices !== undefined) violations.integer(at, 'choices', given.choices, CHOICES_RULE);
  if (given.loadFactorPercent !== undefined) {
    violations.integer(at, 'load_factor_percent', given.loadFactorPercent, LOAD_FACTOR_RULE);
  }
  if (given.spreadLabel !== undefined) violations.text(at, 'spread_label', given.spreadLabel, SPREAD_LABEL_RULE);
  return given;
}

/** True if the job names no placement policy of its own, so that its queue's policy chooses the worker. */
export function isPlacementOpen({ placement, ownPlacement }: PlacementRequest): boolean {
  return placement === 'leastLoaded' && ownPlacement !== true;
}
