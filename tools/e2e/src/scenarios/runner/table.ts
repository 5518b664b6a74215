import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parse } from 'yaml';
import { ROOT } from '../../harness/processes.js';

export const SCENARIOS_FOLDER = join(ROOT, 'tools/e2e/src/scenarios');

export type TargetName = 'cluster' | 'typescript' | 'python';
export type Fields = Readonly<Record<string, unknown>>;

export interface Scenario {
  /** The name of the scenario's file, without its extension. */
  readonly subject: string;
  readonly name: string;
  /** The targets that can't run the scenario, each with the reason. */
  readonly except?: Partial<Record<TargetName, string>>;
  readonly actions: readonly Fields[];
}

export function readScenarios(): Scenario[] {
  const files = readdirSync(SCENARIOS_FOLDER).filter((file) => file.endsWith('.yaml'));
  return files.flatMap((file) => {
    const text = readFileSync(join(SCENARIOS_FOLDER, file), 'utf8');
    const scenarios = parse(text, { merge: true, maxAliasCount: -1 }) as Omit<Scenario, 'subject'>[];
    return scenarios.map((scenario) => ({ ...scenario, subject: basename(file, '.yaml') }));
  });
}

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function mapFields(fields: Fields, convert: (value: unknown, name: string) => unknown): Fields {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, convert(value, name)]));
}
