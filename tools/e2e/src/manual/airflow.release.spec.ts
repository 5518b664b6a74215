import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { FOLLOWED } from '../harness/pages.js';
import { ownEnv, ROOT } from '../harness/processes.js';
import { SnippetRun } from '../harness/snippets.js';
import { installUv } from '../harness/uv.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { LocalCluster } from '../index.js';
import { PYTHON } from './python.spec-support.js';

const [PAGE] = FOLLOWED['manual/airflow.release.spec.ts'];

(PYTHON ? describe : describe.skip)(`${PAGE} (needs Python)`, () => {
  let cluster: LocalCluster | undefined;

  afterAll(() => cluster?.stop());

  it('the recipes for uv and dbt do what the page shows, with the real programs', async () => {
    const uv = { ...installUv(), UV_CONSTRAINT: join(ROOT, 'tools/e2e/src/manual/airflow-constraints.txt') };
    const dataDirectory = createWorkDirectory('synod-shared-');
    const ofAgents = Object.entries({ ...uv, DATA_DIR: dataDirectory }).map(([name, value]) => `${name}=${value}`);
    cluster = await LocalCluster.start({ coordinators: 1, agents: 1, agentWrapper: ['env', ...ofAgents] });
    const run = new SnippetRun({
      directory: createWorkDirectory('synod-airflow-'),
      env: { ...ownEnv(), ...uv, SYNOD_ADDRESS: cluster.addresses.join() },
      prelude: `synod() { "${process.execPath}" "${ROOT}/dist/apps/cli/main.cjs" "$@"; }`,
    });
    await expect(run.follow(PAGE)).resolves.toBe(3);
    expect(readdirSync(dataDirectory)).toEqual(['shop.duckdb']);
  });
});
