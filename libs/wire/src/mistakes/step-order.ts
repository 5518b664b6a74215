// Job files and the workflow builder share these rules. The Python library has a copy in `client/_step_mistakes.py`.
import { WORKFLOW_ITEMS_MAX } from '../limits.js';

/** The fields of a workflow's step that decide when it runs. */
export interface OrderedStep {
  readonly name: string;
  /** Undefined if the author has left it out. Empty `needs` say that the step is meant to run first. */
  readonly needs?: Readonly<Record<string, string>> | undefined;
  readonly when?: string;
  readonly forEach?: string;
  readonly always?: boolean;
  readonly allowFailure?: boolean;
  readonly job: {
    readonly array?: number | { readonly size?: number };
    readonly workflow?: { readonly paramPaths?: Readonly<Record<string, string>> } | undefined;
  };
}

/** A path that a step reads. */
interface Read {
  readonly key: 'when' | 'forEach' | 'with';
  /** The first name of the path, which may also be `params` or `item`. */
  readonly step: string;
}

const MAX_SHOWN_STEPS = 5;
/** Matches a quoted text, to skip it, or the left side of a comparison, whose first name is captured. */
const QUOTED_OR_PATH = /"[^"]*"|'[^']*'|(?<![^\s(])([\w-]+)[^\s=!<>]*\s*(?:!=|[=<>])/g;

/** Finds the steps that would certainly run at the wrong time, or never, or without their items. */
export class StepOrder {
  private readonly steps: ReadonlyMap<string, OrderedStep>;
  /** For each step, the steps that need it directly. Most workflows never need this, so it is built on demand. */
  private followers: ReadonlyMap<string, readonly string[]> | undefined;

  constructor(steps: readonly OrderedStep[]) {
    this.steps = new Map(steps.map((step) => [step.name, step]));
  }

  /**
   * A step with `always` and no `needs` starts with its workflow. If other steps don't wait for it, this returns the
   * last of them, which the step would need in order to clean up after them. A long list ends with `…`.
   */
  stepsOvertakenBy(step: OrderedStep): string[] {
    if (!step.always || step.needs !== undefined || this.neededBy(step).length > 0) return [];
    this.followers ??= this.followersByName();
    const { followers } = this;
    const later = new Set([step.name]);
    // The loop also visits the names that it adds.
    for (const earlier of later) for (const name of followers.get(earlier) ?? []) later.add(name);
    const overtaken = [...this.steps.values()].filter(({ name, always }) => !always && !later.has(name));
    const names = new Set(overtaken.map(({ name }) => name));
    const last = [...names].filter((name) => !followers.get(name)?.some((follower) => names.has(follower)));
    return last.length > MAX_SHOWN_STEPS ? [...last.slice(0, MAX_SHOWN_STEPS), '…'] : last;
  }

  /** Finds a step that `step` needs to fail, although that failure cancels another step that it needs to succeed. */
  contradictionIn(step: OrderedStep): { readonly failed: string; readonly cancelled: string } | undefined {
    const { needs = {} } = step;
    const names = Object.keys(needs);
    const failing = names.filter((name) => this.mustFail(name, step));
    for (const cancelled of names.filter((name) => mustSucceed(needs[name]))) {
      const failed = failing.find((name) => mustSucceed(this.steps.get(cancelled)?.needs?.[name]));
      if (failed !== undefined) return { failed, cancelled };
    }
    return undefined;
  }

  /** Finds a step that `step` needs to fail and also reads. A failed step has no result, so `step` would be skipped. */
  failedSourceOf(step: OrderedStep): string | undefined {
    // The other side of an `or` may still let the step run.
    const decisive = readsOf(step).filter(({ key }) => key !== 'when' || !/\bor\b/.test(step.when ?? ''));
    return decisive.find((read) => this.mustFail(read.step, step))?.step;
  }

  /** Finds a path into the results of an array that is too large to collect them. A loop over it would have no items. */
  uncollectedReadOf(step: OrderedStep): Read | undefined {
    return readsOf(step).find((read) => {
      const array = this.steps.get(read.step)?.job.array;
      return (typeof array === 'number' ? array : (array?.size ?? 0)) > WORKFLOW_ITEMS_MAX;
    });
  }

  /** An allowed failure doesn't count, because it cancels nothing, and may leave the results of other items. */
  private mustFail(name: string, { needs }: OrderedStep): boolean {
    return needs?.[name] === 'failed' && !this.steps.get(name)?.allowFailure;
  }

  private followersByName(): Map<string, string[]> {
    const followers = new Map<string, string[]>([...this.steps.keys()].map((name) => [name, []]));
    for (const step of this.steps.values()) {
      for (const name of this.neededBy(step)) followers.get(name)?.push(step.name);
    }
    return followers;
  }

  /** A step also needs those whose results it reads. */
  private neededBy(step: OrderedStep): string[] {
    const names = [...Object.keys(step.needs ?? {}), ...readsOf(step).map((read) => read.step)];
    return names.filter((name) => this.steps.has(name));
  }
}

function readsOf({ when, forEach, job }: OrderedStep): Read[] {
  const read = (key: Read['key'], path = ''): Read => ({ key, step: path.split('.')[0] ?? '' });
  return [
    ...(typeof when === 'string' ? Array.from(when.matchAll(QUOTED_OR_PATH), ([, name]) => read('when', name)) : []),
    ...(forEach ? [read('forEach', forEach)] : []),
    ...Object.values(job.workflow?.paramPaths ?? {}).map((path) => read('with', path)),
  ];
}

function mustSucceed(end: string | undefined): boolean {
  return end === 'succeeded' || end === 'ran';
}
