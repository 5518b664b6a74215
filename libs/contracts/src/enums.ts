import { ENUM_NAMES } from '@synod/wire';

// Converts between protobuf enum values and the strings that the rest of Synod uses, so that only this library sees the
// protobuf names. A protobuf value without a matching string (unspecified, or sent by a newer version) becomes
// undefined, and the caller decides what to do.

export type MemberRole = keyof typeof ENUM_NAMES.MemberRole | undefined;

/** The health of a coordinator's disk. `low`: little free space is left. `slow`: a write is taking too long. */
export type DiskState = keyof typeof ENUM_NAMES.DiskState;

/** Why the planner would choose or skip a worker for a job. */
export type PlacementVerdict = keyof typeof ENUM_NAMES.PlacementVerdict;

/** What would happen to a worker in a what-if simulation of job placement, such as being added or removed. */
export type WorkerChange = keyof typeof ENUM_NAMES.WorkerChange;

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

const { succeeded, failed, timedOut, cancelled, lost } = ENUM_NAMES.AttemptState;

export const attemptOutcomes = enumCodec({ succeeded, failed, timedOut, cancelled, lost });
export const attemptStates = enumCodec(ENUM_NAMES.AttemptState);
export const cleanUpStates = enumCodec(ENUM_NAMES.CleanUpState);
export const containerNetworks = enumCodec(ENUM_NAMES.ContainerNetwork);
export const executionModes = enumCodec(ENUM_NAMES.ExecutionMode);
export const firingOutcomes = enumCodec(ENUM_NAMES.FiringOutcome);
export const jobViews = enumCodec(ENUM_NAMES.JobView);
export const jobSorts = enumCodec(ENUM_NAMES.JobSort);
export const jobStates = enumCodec(ENUM_NAMES.JobState);
export const limitsPolicies = enumCodec(ENUM_NAMES.LimitsPolicy);
export const nodeKinds = enumCodec(ENUM_NAMES.NodeKind);
export const overlapPolicies = enumCodec(ENUM_NAMES.OverlapPolicy);
export const placementPolicies = enumCodec(ENUM_NAMES.PlacementPolicy);
export const placementVerdicts = enumCodec(ENUM_NAMES.PlacementVerdict);
export const pullPolicies = enumCodec(ENUM_NAMES.PullPolicy);
export const journalEntryKinds = enumCodec(ENUM_NAMES.JournalEntryKind);
export const waitReasons = enumCodec(ENUM_NAMES.WaitReason);
export const workerChanges = enumCodec(ENUM_NAMES.WorkerChange);
export const workerSchedulings = enumCodec(ENUM_NAMES.WorkerScheduling);
