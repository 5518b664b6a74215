import { formatBytes } from '@synod/base';
import type { ValuesView } from '@synod/jobs';
import type { WireMemberInput, WireValueStoreStatusInput } from '@synod/wire';
import { LACKS_OPTION } from './store-monitor.js';

/** The share of the budget from which the status warns. */
const WARNING_SHARE = 0.9;

const INHERITED =
  'this cluster removes no value that it has inherited, because the original cluster may still need it: ' +
  'once that cluster is gone for good, run synod cluster adopt-value-store';

export interface ValueStoreCondition {
  /** Undefined if neither the cluster nor any coordinator has a store. */
  readonly status: WireValueStoreStatusInput | undefined;
  /** The warnings that belong in the health summary. */
  readonly problems: readonly string[];
}

/** Describes the value store for `cluster status`, from the state and from what the members report. */
export function valueStoreCondition(
  values: ValuesView,
  members: readonly WireMemberInput[],
  ownId: string,
): ValueStoreCondition {
  const store = values.store();
  const isReported = members.some(({ valueStore }) => valueStore?.problem);
  if (store === undefined && !isReported) return { status: undefined, problems: [] };
  const { available = false, budgetBytes = 0, keepForMs = 0 } = store ?? {};
  const { count, usedBytes, unusedBytes, hasInheritedValues } = values.usage();
  const problems = memberProblems(members);
  if (store !== undefined && usedBytes >= WARNING_SHARE * budgetBytes) {
    problems.push(
      `values take ${formatBytes(usedBytes)} of their budget of ${formatBytes(budgetBytes)}: raise --value-budget, or lower --keep-values-for`,
    );
  }
  const location = members.find(({ id }) => id === ownId)?.valueStore?.location ?? '';
  const warnings = hasInheritedValues ? [...problems, INHERITED] : problems;
  return {
    status: { location, available, values: count, usedBytes, unusedBytes, budgetBytes, keepForMs, warnings },
    problems,
  };
}

/** Returns one text for each problem, which names the reachable members that have it. */
function memberProblems(members: readonly WireMemberInput[]): string[] {
  const idsByProblem = new Map<string, string[]>();
  for (const { id = '', role, valueStore } of members) {
    const problem = valueStore ? valueStore.problem : LACKS_OPTION;
    if (role !== undefined && problem) idsByProblem.set(problem, [...(idsByProblem.get(problem) ?? []), id]);
  }
  return [...idsByProblem].map(([problem, ids]) => `${ids.join(', ')} can't use the value store: ${problem}`);
}
