import type { Firing, Step } from '../jobs/job.js';
import type { Parents } from './parents.js';
import type { ChildrenEntry } from './children-entry.js';
import type { ChildPlace } from './records.js';
import { graphOf, reachable } from './step-graph.js';

/** What a part is told beside its spec. */
export interface PartInput {
  /** The outermost: of an item of a step, the workflow. */
  readonly parent: string;
  readonly step?: string | undefined;
  /** In its array. */
  readonly index?: number | undefined;
  readonly size?: number | undefined;
  readonly item?: string | undefined;
  /** Of earlier steps that succeeded, by name. */
  readonly results?: Readonly<Record<string, string>> | undefined;
  readonly firing?: Firing | undefined;
}

/** Beyond those that a step needs itself. Without a bound, a chain would cost the square of its length. */
const MAX_EARLIER_STEPS = 100;

/** Of a part that has not ended. */
export function partInput(parents: Parents, place: ChildPlace): PartInput {
  const { parts, part: outer, firing } = parents.of(place);
  const { parent, index, step } = place;
  if (step !== undefined) return { parent, step, results: resultsBefore(parts, index), firing };
  const own = { parent, index, size: parts.states.size, item: parts.items[index], firing };
  return outer === undefined ? own : { ...own, ...partInput(parents, outer) };
}

function resultsBefore(parts: ChildrenEntry, index: number): Readonly<Record<string, string>> {
  const { before } = graphOf(parts.steps);
  const earlier = [...reachable(before, before[index] ?? [], MAX_EARLIER_STEPS)];
  const succeeded = earlier.filter((at) => parts.states.get(at) === 'succeeded');
  return Object.fromEntries(succeeded.map((at) => [(parts.steps[at] as Step).name, parts.noteOf(at).result]));
}
