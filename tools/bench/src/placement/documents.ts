import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { OWN_RING } from './compare-packages.js';
import type { PackageFigures } from './compare-packages.js';
import type { RingFigures } from './measure-ring.js';
import { policyPlots } from './plots.js';
import type { PolicyFigures } from './workload/measure-policies.js';

export interface PlacementFigures {
  readonly packages: readonly PackageFigures[];
  readonly rings: readonly RingFigures[];
  readonly policies: readonly PolicyFigures[];
}

/** Writes the plots into `placement/`, and updates the generated tables in the placement page. */
export function writeDocuments(directory: string, figures: PlacementFigures): void {
  const plots = join(directory, 'placement');
  mkdirSync(plots, { recursive: true });
  for (const { fileName, svg } of policyPlots(figures.policies)) writeFileSync(join(plots, fileName), svg);
  const path = join(directory, 'placement.md');
  let text = readFileSync(path, 'utf8');
  for (const [name, table] of Object.entries(tables(figures))) text = withTable(text, name, table);
  writeFileSync(path, text);
}

/** Returns `text` with the content between the markers of the named table replaced by `table`. */
export function withTable(text: string, name: string, table: string): string {
  const begin = `<!-- table ${name}: generated -->`;
  const end = `<!-- end of table ${name} -->`;
  const from = text.indexOf(begin);
  const to = text.indexOf(end);
  if (from < 0 || to < from) throw new Error(`the document has no marks for the table ${name}: ${begin} … ${end}`);
  return `${text.slice(0, from + begin.length)}\n\n${table}\n\n${text.slice(to)}`;
}

function tables({ packages, rings, policies }: PlacementFigures): Readonly<Record<string, string>> {
  return { packages: packagesTable(packages), ring: ringTable(rings), policies: policiesTable(policies) };
}

function packagesTable(packages: readonly PackageFigures[]): string {
  return markdown(
    ['keys', 'library', 'lookups/s', "Synod's ring is faster by"],
    packages.map(({ name, keys, lookupsPerSecond, ringIsFasterBy }) => [
      keys,
      name,
      millions(lookupsPerSecond),
      name === OWN_RING ? '' : `${ringIsFasterBy.toFixed(1)} times`,
    ]),
  );
}

function ringTable(rings: readonly RingFigures[]): string {
  return markdown(
    ['workers', 'lookups/s', 'build', 'add one', 'remove one', 'memory', 'deviation of shares', 'largest share'],
    rings.map((it) => [
      it.workers.toLocaleString('en'),
      millions(it.lookupsPerSecond),
      ms(it.buildMs),
      ms(it.addMs),
      ms(it.removeMs),
      bytes(it.memoryBytes),
      percent(it.deviation),
      `${it.worst.toFixed(2)} of the mean`,
    ]),
  );
}

function policiesTable(policies: readonly PolicyFigures[]): string {
  return markdown(
    [
      'policy',
      'lost, median',
      'lost, 99 %',
      'lost, mean',
      'utilisation, mean',
      'busiest worker',
      'deviation',
      'warm keys',
      'unused workers',
    ],
    policies.map((it) => [
      it.policy,
      ms(it.lostP50Ms),
      ms(it.lostP99Ms),
      ms(it.lostMeanMs),
      percent(it.meanUtilisation),
      percent(it.worstUtilisation),
      percent(it.deviation),
      percent(it.warm),
      String(it.unused),
    ]),
  );
}

function markdown(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map((_, at) => (at === 0 ? '---' : '---:'))), ...rows.map(line)].join('\n');
}

function millions(perSecond: number): string {
  return perSecond >= 1e6 ? `${(perSecond / 1e6).toFixed(1)} M` : `${Math.round(perSecond / 1e3)} k`;
}

function ms(value: number): string {
  // Treat floating-point rounding residue as zero.
  if (value < 1e-6) return '0 ms';
  return value >= 100 ? `${Math.round(value)} ms` : `${Number(value.toPrecision(2))} ms`;
}

function bytes(value: number): string {
  return value >= 1e6 ? `${(value / 1e6).toFixed(1)} MB` : `${Math.max(0, value / 1e3).toFixed(0)} kB`;
}

function percent(part: number): string {
  return `${Number((part * 100).toPrecision(2))} %`;
}
