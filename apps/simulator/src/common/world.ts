/**
 * The interface that every kind of simulation (called a world) implements. A world turns a seed into a plan, which is
 * plain data, and then simulates that plan. The code that runs many seeds, the code that minimizes a failing plan, and
 * `main.ts` all use worlds only through this interface.
 */

/** A fault or an operator request that starts at a given time and lasts for a given duration. */
export interface Injection {
  readonly atMs: number;
  readonly kind: string;
  readonly durationMs: number;
  /**
   * The seed for this injection's own random choices, such as its target node. Each injection has its own seed, so that
   * removing one injection from a plan doesn't change what the others do.
   */
  readonly salt: number;
  /** The target node, in hand-written plans. When undefined, the target is chosen at random from `salt`. */
  readonly node?: string | undefined;
}

/**
 * The fields common to all plans. A plan describes one simulated run; when a run fails, these fields are reduced to
 * find a smaller run that still fails. Plans are stored as JSON, so they must not hold functions or depend on
 * `undefined` values.
 */
export interface BasePlan {
  readonly world: string;
  /**
   * The version of the code that generates plans. Increment it whenever the same seed starts to produce a different
   * plan.
   */
  readonly version: number;
  readonly seed: number;
  readonly clients: number;
  readonly faultPhaseMs: number;
  /** Sorted by start time. */
  readonly injections: readonly Injection[];
}

/** Command-line changes to the plan that a seed produces. */
export interface PlanOverrides {
  /** The fault kinds to keep. All other faults are removed, including background link, disk and clock faults. */
  readonly onlyFaults?: readonly string[] | undefined;
  /** The injections to keep, by their index in the seed's plan. */
  readonly onlyInjections?: readonly number[] | undefined;
  readonly clients?: number | undefined;
  readonly untilMs?: number | undefined;
}

export interface Failure {
  /** The name of the broken invariant. Tests match on this name. */
  readonly invariant: string;
  readonly detail: string;
  /** The simulated time at which the failure was detected. */
  readonly atMs: number;
}

export interface RunReport {
  readonly world: string;
  readonly seed: number;
  /** The number of voting nodes. */
  readonly size: number;
  readonly failure: Failure | undefined;
  /** A digest of the whole run. Identical runs have equal digests. */
  readonly digest: string;
  readonly simulatedMs: number;
  readonly leaderChanges: number;
  readonly acknowledged: number;
  readonly proposed: number;
  readonly retries: number;
  readonly readsAnswered: number;
  readonly chosenSlots: number;
  /** A histogram of the latencies of acknowledged commands. Each element counts the commands in one `latencyBucket`. */
  readonly latencyHistogram: readonly number[];
  readonly healedAfterMs: number;
  /** How often each kind of fault was actually injected. */
  readonly faults: Readonly<Record<string, number>>;
  /** How often each event happened: the events of `mustReach`, and any others that the run counts. */
  readonly events: Readonly<Record<string, number>>;
}

export interface World<P extends BasePlan = BasePlan> {
  readonly name: string;
  /** Every fault kind that a plan can contain. A long series of runs fails if one of these kinds was never injected. */
  readonly faultKinds: readonly string[];
  /** A description of each fault kind, for reports. */
  readonly faultDescriptions: Readonly<Record<string, string>>;
  /**
   * The events that must each happen at least once in a campaign (a series of runs) for its coverage to be complete.
   * Maps each event's name to its description.
   */
  readonly mustReach: Readonly<Record<string, string>>;
  /** Creates the plan for a seed. The same seed always gives the same plan. */
  plan(seed: number): P;
  /** Returns the plan with only the given fault kinds. All other faults are removed, including background faults. */
  keepFaults(plan: P, kinds: readonly string[]): P;
  /**
   * Returns simplified variants of a failing plan, which are tried in the search for the smallest plan that still
   * fails. That search already tries fewer injections, fewer clients and shorter runs by itself.
   */
  simpler(plan: P): readonly P[];
  /** Runs the plan. Never throws: any error is returned as the report's `failure`. */
  simulate(plan: P): RunReport | Promise<RunReport>;
}

/** A kind of simulation whose `simulate` is synchronous. */
export interface SyncWorld<P extends BasePlan = BasePlan> extends World<P> {
  simulate(plan: P): RunReport;
}

/** Returns the seed's plan with the command-line overrides applied. */
export function overridePlan<P extends BasePlan>(world: World<P>, seed: number, overrides: PlanOverrides): P {
  let plan = world.plan(seed);
  const { onlyFaults, onlyInjections, clients, untilMs } = overrides;
  if (onlyInjections !== undefined) {
    plan = { ...plan, injections: plan.injections.filter((_, index) => onlyInjections.includes(index)) };
  }
  if (onlyFaults !== undefined) plan = world.keepFaults(plan, onlyFaults);
  if (clients !== undefined) plan = { ...plan, clients };
  if (untilMs !== undefined) plan = { ...plan, faultPhaseMs: Math.min(untilMs, plan.faultPhaseMs) };
  return plan;
}
