import type { Schedule } from '../api/types.js';
import { downstreamOf, withStages } from '../workflow/step-graph.js';

/** A schedule in the form that the layout of workflows takes. */
export interface Node {
  readonly name: string;
  /** The other schedules that it waits for, as keys. */
  readonly needs: Readonly<Record<string, string>>;
  readonly stage: number;
  readonly waitsForItself: boolean;
}

type Waiting = Pick<Schedule, 'scheduleId' | 'waitsFor'>;

/** The schedules that wait or are waited for. A wait for a schedule that is not in the list is left out. */
export function nodesOf(schedules: readonly Waiting[]): Node[] {
  const known = new Set(schedules.map(({ scheduleId }) => scheduleId));
  const awaited = new Set(schedules.flatMap(({ waitsFor }) => waitsFor));
  const nodes = schedules
    .filter(({ scheduleId, waitsFor }) => waitsFor.length > 0 || awaited.has(scheduleId))
    .map(({ scheduleId, waitsFor }) => ({
      name: scheduleId,
      needs: Object.fromEntries(
        waitsFor.filter((id) => id !== scheduleId && known.has(id)).map((id) => [id, 'succeeded']),
      ),
      waitsForItself: waitsFor.includes(scheduleId),
    }));
  return withStages(nodes);
}

/** Returns the schedule `name` with its direct and indirect upstreams and dependents. */
export function lineageOf(nodes: readonly Node[], name: string): Node[] {
  const needs = new Map(nodes.map((node) => [node.name, Object.keys(node.needs)]));
  const upstream = new Set([name]);
  for (const next of upstream) for (const need of needs.get(next) ?? []) upstream.add(need);
  return subgraphOf(nodes, new Set([...upstream, ...downstreamOf(nodes, name)]));
}

/** The named nodes, without their waits for any others. */
export function subgraphOf(nodes: readonly Node[], names: ReadonlySet<string>): Node[] {
  const kept = nodes
    .filter(({ name }) => names.has(name))
    .map((node) => ({
      ...node,
      needs: Object.fromEntries(Object.entries(node.needs).filter(([id]) => names.has(id))),
    }));
  return withStages(kept);
}

/**
 * Splits the nodes into groups that no wait connects, largest first. A group is in depth-first order, which puts the
 * schedules that feed the same schedule next to each other, so that few lines cross.
 */
export function pipelinesOf(nodes: readonly Node[]): Node[][] {
  const byName = new Map(nodes.map((node) => [node.name, node]));
  const seen = new Set<Node>();
  const visit = (node: Node | undefined): Node[] => {
    if (node === undefined || seen.has(node)) return [];
    seen.add(node);
    const upstream = Object.keys(node.needs).map((name) => byName.get(name));
    const downstream = nodes.filter(({ needs }) => Object.hasOwn(needs, node.name));
    const isSource = (it: Node | undefined) => it?.stage === 0;
    return [node, ...[...upstream.filter(isSource), ...upstream, ...downstream].flatMap(visit)];
  };
  return nodes
    .toSorted((left, right) => right.stage - left.stage)
    .map(visit)
    .filter((group) => group.length > 0)
    .sort((left, right) => right.length - left.length);
}
