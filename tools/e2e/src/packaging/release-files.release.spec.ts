import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { findProgram } from '@synod/conformance';
import { freeBasePort } from '../harness/ports.js';
import { AppProcess, ROOT, runToEnd, shell } from '../harness/processes.js';
import { SnippetRun } from '../harness/snippets.js';
import { RUN_TYPESCRIPT_FILES } from '../harness/typescript-files.js';
import { installUv } from '../harness/uv.js';
import { createWorkDirectory } from '../harness/work-directory.js';

interface BillOfMaterials {
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[];
}

// The first `beforeAll` installs all packages and builds a whole release, while other spec files share the processors.
jest.setTimeout(45 * 60_000);

const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { version: string };
const kubernetes = findProgram('kubernetes.mjs');

const INSTALL_COMMANDS = {
  pip: 'python3 -m venv env && env/bin/pip install --no-compile',
  uv: 'uv venv env && uv pip install --python env',
};

let clone: string;
let release: string;

function wheel(): string {
  return join(release, `synod-${version}-py3-none-any.whl`);
}

/** Returns the requirements for the wheel's lower bound of Celery, and for the kombu of the same release. */
function oldestCelery(): string {
  const project = readFileSync(join(ROOT, 'sdks/python/pyproject.toml'), 'utf8');
  const oldest = /"celery>=([\d.]+)"/.exec(project)?.[1] ?? '';
  return `celery==${oldest} kombu==${oldest}`;
}

function edit(file: string, from: string | RegExp, to: string): void {
  writeFileSync(join(clone, file), readFileSync(join(clone, file), 'utf8').replace(from, to));
}

// The clone has the last commit, without uncommitted changes. This hook dates its changelog and freezes its protos,
// so that these tests also pass between releases.
beforeAll(async () => {
  clone = createWorkDirectory('synod-clone-');
  release = createWorkDirectory('synod-release-');
  await shell(clone, 'git clone --no-tags "$SOURCE" .', { SOURCE: ROOT });
  edit('CHANGELOG.md', /^## .*/m, `## ${version} - 2027-01-01`);
  await shell(clone, 'npm run release -- --freeze; git add .');
  await shell(clone, 'git -c user.name=Test -c user.email=test@example.com commit --no-gpg-sign --allow-empty -m Date');
  await shell(clone, 'echo notes.py >> .git/info/exclude; touch sdks/python/src/synod/notes.py');
  await shell(clone, 'umask 077; npm run release');
  cpSync(join(clone, 'dist/release'), release, { recursive: true });
});

describe('npm run release', () => {
  const PROTO = 'proto/synod/v1/job_service.proto';
  const addField = () => edit(PROTO, 'bool replayed = 2;', '$&\n  string added_later = 400;');

  async function refusalOf(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
    const { status, stderr } = await runToEnd(process.execPath, ['tools/release/main.mjs', ...args], {
      cwd: clone,
      env,
    });
    expect(status).toBe(1);
    return stderr;
  }

  /** Returns variables under which `program` is this shell script. */
  function replacing(program: string, script: string): NodeJS.ProcessEnv {
    const folder = createWorkDirectory('synod-bin-');
    writeFileSync(join(folder, program), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    return { PATH: [folder, process.env['PATH']].join(delimiter) };
  }

  afterEach(() => shell(clone, 'rm -f .git/shallow; git checkout .; git tag --list | xargs git tag --delete'));

  it('all problems are named at once, and the earlier release is removed', async () => {
    edit('CHANGELOG.md', ' - 2027-01-01', ' - 2027-02-30');
    edit('deploy/helm/synod/Chart.yaml', /appVersion: .*/, 'appVersion: 0.0.1');
    addField();
    const refusal = await refusalOf([], replacing('dpkg-deb', 'exit 127'));
    for (const remedy of ['install dpkg', 'Commit or remove', 'npm run sync', 'YYYY-MM-DD'])
      expect(refusal).toContain(remedy);
    expect(refusal).toMatch(/--freeze|raise the minor version/);
    expect(existsSync(join(clone, 'dist/release'))).toBe(false);
  });

  it('a build that fails leaves no files of a release', async () => {
    expect(await refusalOf([], replacing('python3', 'test "$3" = --version'))).toContain('building the wheel failed');
    expect(readdirSync(join(clone, 'dist')).sort()).toEqual(['apps', 'out-tsc', 'packages']);
  });

  it('protos that would break an earlier release are not frozen', async () => {
    edit(PROTO, 'bool replayed = 2;', '');
    expect(await refusalOf(['--freeze'])).toMatch(/would break clients|raise the minor version/);
  });

  it('a shallow clone, which may lack the tags, freezes nothing', async () => {
    await shell(clone, 'git rev-parse HEAD > .git/shallow');
    addField();
    expect(await refusalOf(['--freeze'])).toContain('--unshallow');
  });

  it('the frozen fields of a tagged version never change', async () => {
    await shell(clone, `git tag --no-sign v${version}`);
    addField();
    expect(await refusalOf(['--freeze'])).toContain('raise the minor version');
  });
});

describe('the files of a release', () => {
  let unpacked: string;

  beforeAll(async () => {
    unpacked = createWorkDirectory('synod-unpacked-');
    const script = `
      for archive in "$RELEASE"/*.tgz; do tar -xzf "$archive"; done
      dpkg-deb --raw-extract "$RELEASE"/*.deb deb
      python3 -m zipfile --extract "$RELEASE"/*.whl wheel
      cp "$RELEASE"/*.json .`;
    await shell(unpacked, script, { RELEASE: release });
  });

  it("any user can read the programs, whatever the builder's umask", async () => {
    expect(await shell(unpacked, 'find synod-*/ deb/usr -not -perm -o=r')).toBe('');
  });

  it('the wheel has no file that git ignores', () => {
    expect(readdirSync(join(unpacked, 'wheel/synod'))).not.toContain('notes.py');
  });

  it('every file has its checksum', async () => {
    const files = readdirSync(release).filter((file) => file !== 'SHA256SUMS');
    const checked = await shell(release, 'sha256sum -c SHA256SUMS', { LC_ALL: 'C' });
    expect(checked.trim().split('\n')).toEqual(files.sort().map((file) => `${file}: OK`));
    expect(files).toHaveLength(11);
  });

  it('no file names the folder or the npm registry of the build', async () => {
    const { host } = new URL(await shell(clone, 'npm config get registry'));
    const texts = [clone, host].filter((text) => text !== 'registry.npmjs.org');
    expect(await runToEnd('grep', ['-rlF', texts.join('\n'), unpacked])).toMatchObject({ status: 1, stdout: '' });
  });

  it('the list of components says which file contains which library', () => {
    const text = readFileSync(join(release, `synod-${version}.cdx.json`), 'utf8');
    const { dependencies } = JSON.parse(text) as BillOfMaterials;
    const librariesOf = (name: string) =>
      dependencies
        .find(({ ref }) => ref === `synod-${name}-${version}.tgz`)
        ?.dependsOn.map((purl) => decodeURIComponent(purl.replace(/^pkg:\w+\/|@.*/g, '')));
    expect(librariesOf('cli')).toEqual(expect.arrayContaining(['fastify', 'preact', 'liblmdb', 'swagger-ui-dist']));
    expect(librariesOf('cli')).not.toContain('jest');
    expect(librariesOf('client')).toContain('@grpc/grpc-js');
    expect(librariesOf('client')).not.toContain('fastify');
    expect(librariesOf('manual')).toEqual(expect.arrayContaining(['vitepress', '@mermaid-js/tiny', 'typedoc', 'pdoc']));
    expect(librariesOf('manual')).not.toContain('vite');
  });

  it('the manual is a site for the root of a web server, with both API references', () => {
    const site = join(unpacked, `synod-manual-${version}`);
    expect(readFileSync(join(site, 'index.html'), 'utf8')).toContain('href="/using/concepts.html"');
    expect(readdirSync(join(site, 'api')).sort()).toEqual(['python', 'typescript']);
  });

  it('the protos compile on their own', async () => {
    const cwd = join(unpacked, `synod-protos-${version}/proto`);
    expect(await runToEnd(join(ROOT, 'node_modules/.bin/buf'), ['build'], { cwd })).toMatchObject({ status: 0 });
  });

  ('path' in kubernetes ? it : it.skip)('Helm renders the chart with the images of this version', async () => {
    const helm = join('path' in kubernetes ? kubernetes.path : '', 'helm');
    const rendered = await shell(release, '"$HELM" template synod synod-chart-*.tgz', { HELM: helm });
    expect(rendered).toContain(`synod-coordinator:${version}`);
  });
});

describe('an empty folder with only the files of a release', () => {
  let directory: string;
  let env: NodeJS.ProcessEnv;
  let dev: AppProcess | undefined;
  let run: SnippetRun;

  beforeAll(async () => {
    rmSync(clone, { recursive: true });
    directory = createWorkDirectory('synod-from-release-');
    const basePort = await freeBasePort();
    env = { ...process.env, NODE_PATH: undefined, PYTHONPATH: undefined, SYNOD_ADDRESS: `127.0.0.1:${basePort + 1}` };
    const placeholders = { 'synod @ git[+]URL#subdirectory=sdks/python': `synod @ ${pathToFileURL(wheel()).href}` };
    run = new SnippetRun({ directory, env, prelude: RUN_TYPESCRIPT_FILES, placeholders });
    await shell(directory, `npm init --yes && npm install ${release}/synod-{client,cli}-*.tgz`, env);
    const args = ['dev', '--data', join(directory, '.synod'), '--base-port', String(basePort)];
    const apps = join(directory, 'node_modules/synod/apps');
    dev = new AppProcess('cli', 'dev', args, join(directory, 'dev.log'), [], apps);
    await dev.line('ready');
  });

  afterEach(() => run.close());

  afterAll(() => dev?.end('SIGTERM'));

  it.each(['docs/using/start-typescript.md', 'docs/using/start-python.md'])('the jobs of %s run', async (page) => {
    expect(await run.follow(page)).toBeGreaterThan(0);
  });

  it('the BullMQ application of its guide runs', async () => {
    await shell(directory, 'npm install bullmq@6', env);
    expect(await run.follow('docs/using/from-bullmq.md')).toBeGreaterThan(0);
  });

  it.each([
    ['pip', 'oldest'],
    ['pip', 'newest'],
    ['uv', 'oldest'],
    ['uv', 'newest'],
  ] as const)('after an installation with %s, a URL is enough for the %s Celery', async (installer, age) => {
    const cwd = createWorkDirectory('synod-celery-');
    const packages = `'${wheel()}[celery]' ${age === 'oldest' ? oldestCelery() : ''}`;
    await shell(cwd, `${INSTALL_COMMANDS[installer]} ${packages}`, { ...env, ...installUv() });
    cpSync(join(__dirname, 'programs/celery_app.py'), join(cwd, 'celery_app.py'));

    const address = env['SYNOD_ADDRESS'] ?? '';
    const url = `synod://${address},${address}?queue_prefix=${installer}-${age}`;
    const withUrl = { ...env, SYNOD_ADDRESS: undefined, CELERY_BROKER_URL: url };
    const args = ['-A', 'celery_app', 'synod-worker', '-c', '1'];
    const worker = spawn('env/bin/celery', args, { cwd, env: withUrl, stdio: ['ignore', 'ignore', 'inherit'] });
    const exited = once(worker, 'exit');
    try {
      expect(await Promise.race([shell(cwd, 'env/bin/python celery_app.py', withUrl), exited])).toBe('42\n');
      expect(await shell(cwd, 'env/bin/celery inspect ping', withUrl)).toContain('1 node online');
    } finally {
      worker.kill('SIGTERM');
      await exited;
    }
  });
});
