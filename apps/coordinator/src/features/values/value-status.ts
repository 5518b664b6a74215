import { formatBytes } from '@synod/base';
import type { ValuesView } from '@synod/jobs';
import type { WireMemberInput, WireValueStoreStatusInput } from '@synod/wire';
import { MAX_LOST_VALUES } from './lost-values.js';
import { LACKS_OPTION } from './store-monitor.js';

/** The share of the budget from which the status warns. */
const WARNING_SHARE = 0.9;

const INHERITED =
  'this cluster removes no value that it has inherited, because the original cluster may still need it: ' +
  'once that cluster is gone for good, run synod cluster adopt-value-store';

const OTHER_CLUSTER =
  'another cluster is running on this value store: the adopted values stay until it has been stopped for --keep-values-for';

/** How many lost objects the status names. The coordinators log all that they find. */
const NAMED_LOSSES = 3;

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
  const problems = [...memberProblems(members), ...lossProblems(members)];
  if (store !== undefined && usedBytes >= WARNING_SHARE * budgetBytes) {
    problems.push(
      `values take ${formatBytes(usedBytes)} of their budget of ${formatBytes(budgetBytes)}: raise --value-budget, or lower --keep-values-for`,
    );
  }
  const location = members.find(({ id }) => id === ownId)?.valueStore?.location ?? '';
  const warnings = [...problems];
  if (hasInheritedValues) warnings.push(INHERITED);
  const hasAdopted = store !== undefined && store.adoptedFolders.length > 0;
  if (hasAdopted && members.some(({ valueStore }) => valueStore?.otherClusterRuns)) warnings.push(OTHER_CLUSTER);
  return {
    status: { location, available, values: count, usedBytes, unusedBytes, budgetBytes, keepForMs, warnings },
    problems,
  };
}

/** Returns one text for all the values that members have found missing or damaged, if there are any. */
function lossProblems(members: readonly WireMemberInput[]): string[] {
  const objects = [...new Set(members.flatMap(({ valueStore }) => valueStore?.lostObjects ?? []))].sort();
  if (objects.length === 0) return [];
  const count = objects.length < MAX_LOST_VALUES ? String(objects.length) : `at least ${objects.length}`;
  const subject = objects.length === 1 ? '1 value is' : `${count} values are`;
  const more = objects.length > NAMED_LOSSES ? ", and more in the coordinators' logs" : '';
  return [
    `${subject} missing or damaged in the value store (${objects.slice(0, NAMED_LOSSES).join(', ')}${more}): restore the objects, or upload the same content again`,
  ];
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
