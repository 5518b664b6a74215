import { WORDS } from '@synod/wire';

// Converts between wire enums and domain strings, so that wire names don't leak beyond this library. A wire value with
// no domain equivalent (unspecified, or sent by a newer version) becomes undefined, and the caller decides what to do.

export type MemberRole = keyof typeof WORDS.MemberRole | undefined;

/** The health of a coordinator's disk. `low`: free space is below the watermark. `slow`: a write is taking too long. */
export type DiskState = keyof typeof WORDS.DiskState;

/** Why the planner would choose or skip a worker for a job. */
export type PlacementVerdict = keyof typeof WORDS.PlacementVerdict;

/** How a placement simulation affects a worker. */
export type WorkerChange = keyof typeof WORDS.WorkerChange;

export interface EnumCodec<Wire extends string, Domain extends string> {
  readonly toWire: Readonly<Record<Domain, Wire>>;
  /** Returns undefined for unknown values, which a newer or faulty peer may send. */
  fromWire(value: unknown): Domain | undefined;
}

export function enumCodec<Wire extends string, Domain extends string>(
  toWire: Readonly<Record<Domain, Wire>>,
): EnumCodec<Wire, Domain> {
  const byWire = new Map<unknown, Domain>(Object.entries(toWire).map(([domain, wire]) => [wire, domain as Domain]));
  return { toWire, fromWire: (value) => byWire.get(value) };
}

const { succeeded, failed, timedOut, cancelled, lost } = WORDS.AttemptState;

export const attemptOutcomes = enumCodec({ succeeded, failed, timedOut, cancelled, lost });
export const attemptStates = enumCodec(WORDS.AttemptState);
export const executionModes = enumCodec(WORDS.ExecutionMode);
export const firingOutcomes = enumCodec(WORDS.FiringOutcome);
export const jobViews = enumCodec(WORDS.JobView);
export const jobStates = enumCodec(WORDS.JobState);
export const limitsPolicies = enumCodec(WORDS.LimitsPolicy);
export const nodeKinds = enumCodec(WORDS.NodeKind);
export const overlapPolicies = enumCodec(WORDS.OverlapPolicy);
export const placementPolicies = enumCodec(WORDS.PlacementPolicy);
export const placementVerdicts = enumCodec(WORDS.PlacementVerdict);
export const waitReasons = enumCodec(WORDS.WaitReason);
export const workerChanges = enumCodec(WORDS.WorkerChange);
export const workerSchedulings = enumCodec(WORDS.WorkerScheduling);
