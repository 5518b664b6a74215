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
   * The seed for the random choices of this fault or operator request, such as which node it affects. Each has its own
   * seed, so that removing one fault from a plan doesn't change what the remaining faults do.
   */
  readonly salt: number;
  /**
   * The id of the node to affect. Only hand-written plans set it. If undefined, the node is picked at random, with
   * `salt` as the random seed.
   */
  readonly node?: string | undefined;
}

/**
 * The fields that every plan has. A plan describes one simulated run. When a run fails, the simulator lowers or
 * shortens these fields to find a smaller run that still fails. Plans are stored as JSON, so they must not hold
 * functions or depend on `undefined` values.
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
  /** The faults and operator requests that happen during the run, sorted by start time. */
  readonly injections: readonly Injection[];
}

/** Command-line options that change a simulation's plan, which is otherwise generated from the random seed alone. */
export interface PlanOverrides {
  /**
   * The kinds of fault to keep in the plan. All other kinds are removed, including the link, disk and clock faults that
   * occur at random throughout the run.
   */
  readonly onlyFaults?: readonly string[] | undefined;
  /** Selects which of the plan's scheduled faults and operator requests to keep, by their index in `injections`. */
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
  /**
   * A histogram of how long commands took to be acknowledged. Element `i` is the number of commands for whose latency
   * `latencyBucket` returns `i`.
   */
  readonly latencyHistogram: readonly number[];
  readonly healedAfterMs: number;
  /** How often each kind of fault was actually injected. */
  readonly faults: Readonly<Record<string, number>>;
  /**
   * How often each counted event happened in this run, by event name. This includes the events that the simulation is
   * required to trigger (`World.mustReach`).
   */
  readonly events: Readonly<Record<string, number>>;
}

export interface World<P extends BasePlan = BasePlan> {
  readonly name: string;
  /** Every fault kind that a plan can contain. A long series of runs fails if one of these kinds was never injected. */
  readonly faultKinds: readonly string[];
  /** A description of each fault kind, for reports. */
  readonly faultDescriptions: Readonly<Record<string, string>>;
  /**
   * The rare events that this simulation is meant to trigger, as a map from event name to description. A series of runs
   * has complete coverage only if each event happened at least once.
   */
  readonly mustReach: Readonly<Record<string, string>>;
  /** Creates the plan for a seed. The same seed always gives the same plan. */
  plan(seed: number): P;
  /**
   * Returns a copy of the plan that has only faults of the given kinds. This filters both the faults that are scheduled
   * for a certain time and the faults that occur at random throughout the run.
   */
  keepFaults(plan: P, kinds: readonly string[]): P;
  /**
   * Returns simpler variants of a plan whose simulation failed. The simulator tries them in its search for the smallest
   * plan that still fails. Don't return variants that only have fewer faults, fewer clients or a shorter run: the
   * search tries those by itself.
   */
  simpler(plan: P): readonly P[];
  /** Runs the plan. Never throws: any error is returned as the report's `failure`. */
  simulate(plan: P): RunReport | Promise<RunReport>;
}

/** A kind of simulation whose `simulate` is synchronous. */
export interface SyncWorld<P extends BasePlan = BasePlan> extends World<P> {
  simulate(plan: P): RunReport;
}

/** Generates the simulation plan for a random seed, and applies the command-line overrides to that plan. */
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
