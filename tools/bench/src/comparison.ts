import type { Row } from './report.js';
import { median } from './report.js';

/** The measurements of one round, by metric. */
export type Figures = Readonly<Record<string, number>>;

/** Each contender's results per round, keyed by its name. Contenders keep the order in which they were given. */
export type Rounds = ReadonlyMap<string, readonly Figures[]>;

/**
 * Benchmarks several contenders in rounds. Each round measures all of them, so that a temporary slowdown of the machine
 * affects them alike. Every second round reverses their order, because one measurement can slow down the next. Results
 * are logged to stderr as they come.
 */
export async function takeTurns<C extends { readonly name: string }>(
  scenario: string,
  contenders: readonly C[],
  rounds: number,
  measure: (contender: C) => Promise<Figures>,
): Promise<Rounds> {
  const results = new Map<string, Figures[]>(contenders.map(({ name }) => [name, []]));
  for (let round = 1; round <= rounds; round++) {
    const order = round % 2 === 1 ? contenders : [...contenders].reverse();
    for (const contender of order) {
      const figures = await measure(contender);
      results.get(contender.name)?.push(figures);
      const texts = Object.entries(figures).map(([metric, value]) => `${metric} ${value.toPrecision(4)}`);
      process.stderr.write(`${scenario}, round ${String(round)}, ${contender.name}: ${texts.join(', ')}\n`);
    }
  }
  return results;
}

/**
 * Returns one result row per contender, with its median value of `metric`, the spread of its rounds, and its ratio to
 * the first contender. The ratio is computed within each round, and the median of those ratios is reported. That cancels
 * out changes in the machine's speed between rounds.
 */
export function comparedRows(scenario: string, metric: string, unit: string, rounds: Rounds): Row[] {
  const [baseline = []] = rounds.values();
  return [...rounds].map(([contender, figures], index): Row => {
    const values = figures.map((it) => it[metric] ?? NaN);
    const ratios = values.map((value, round) => value / (baseline[round]?.[metric] ?? NaN));
    return {
      scenario,
      metric,
      contender,
      value: median(values),
      unit,
      ...(values.length > 1 && { spread: [Math.min(...values), Math.max(...values)] }),
      ...(index > 0 && { times: median(ratios) }),
    };
  });
}
