import { appsOf, buildsBeside } from '../life/build-cluster.js';
import type { Row } from '../report.js';

/**
 * Runs a scenario for the checkout `beside`, if there is one, and then for this build. `measure` gets the folder with
 * the build's coordinator. With two builds, each row's scenario names its build.
 */
export async function measureEachBuild(
  beside: string | undefined,
  measure: (apps: string) => Promise<Row[]>,
): Promise<Row[]> {
  const builds = buildsBeside(beside).map(({ name, checkout }) => ({ name, apps: appsOf(checkout) }));
  const rows: Row[] = [];
  for (const { name, apps } of builds) {
    for (const row of await measure(apps)) {
      rows.push(builds.length === 1 ? row : { ...row, scenario: `${row.scenario} (${name})` });
    }
  }
  return rows;
}
