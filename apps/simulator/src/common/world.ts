/**
 * The interface between campaigns and simulations. A world is one kind of run: it turns a seed into a plan, which is
 * plain data, and simulates that plan. Campaigns, the shrinker and `main.ts` use worlds only through this interface.
 */

/** A fault or an operator request that starts at a given time and lasts for a given duration. */
export interface Injection {
  readonly atMs: number;
  readonly kind: string;
  readonly durationMs: number;
  /**
   * Seeds this injection's own random choices, such as its target, so that removing other injections doesn't change
   * them.
   */
  readonly salt: number;
  /** The target node, in hand-written plans. When undefined, the target is chosen at random from `salt`. */
  readonly node?: string | undefined;
}

/**
 * The fields that every plan has and that the shrinker can reduce. Plans are stored as JSON, so they must not hold
 * functions or depend on `undefined` values.
 */
export interface BasePlan {
  readonly world: string;
  /** Incremented whenever the same seed starts to produce a different plan. */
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
  /** Latencies of acknowledged commands, as a count for each `latencyBucket`. */
  readonly latencyHistogram: readonly number[];
  readonly healedAfterMs: number;
  /** How often each kind of fault was actually injected. */
  readonly faults: Readonly<Record<string, number>>;
  /** How often each event happened: the events of `mustReach`, and any others that the run counts. */
  readonly events: Readonly<Record<string, number>>;
}

export interface World<P extends BasePlan = BasePlan> {
  readonly name: string;
  /** Every fault kind that a plan can contain. A large campaign fails if it never injects one of them. */
  readonly faultKinds: readonly string[];
  /** A description of each fault kind, for reports. */
  readonly faultDescriptions: Readonly<Record<string, string>>;
  /** The events that a campaign must reach to count as covering them. Maps each event name to its description. */
  readonly mustReach: Readonly<Record<string, string>>;
  /** Creates the plan for a seed. The same seed always gives the same plan. */
  plan(seed: number): P;
  /** Returns the plan with only the given fault kinds. All other faults are removed, including background faults. */
  keepFaults(plan: P, kinds: readonly string[]): P;
  /** Returns simpler plans for the shrinker to try, in addition to fewer injections, fewer clients and less time. */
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
