import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { evaluate } from './evaluate.spec-support.js';

const TOOLS = join(__dirname, '..');

describe('Node versions', () => {
  it.each(['20.19.0', '20.20.2', '22.13.0', '24.0.0', '26.1.0'])('%s is accepted', (version) => {
    expect(evaluate('lib/ensure.mjs', `it.requireNode('${version}')`).status).toBe(0);
  });

  it.each(['18.20.0', '20.18.3', '21.7.0'])('%s is refused, and the message names it', (version) => {
    const { status, stderr } = evaluate('lib/ensure.mjs', `it.requireNode('${version}')`);
    expect(status).toBe(1);
    expect(stderr).toContain(version);
  });
});

describe('npm start', () => {
  it.each([
    ['win32', 1, 'synod: on Windows, Synod needs WSL. Run this command in a WSL terminal.\n'],
    ['darwin', 0, ''],
  ])('on %s, its first command exits with %i', (platform, status, stderr) => {
    const pretend = `data:text/javascript,Object.defineProperty(process, 'platform', { value: '${platform}' })`;
    const run = spawnSync(process.execPath, ['--import', pretend, join(TOOLS, 'start/refuse-windows.mjs')], {
      encoding: 'utf8',
    });
    expect(run).toMatchObject({ status, stderr });
  });

  it('runs its first job without the address and the credentials of another cluster', () => {
    const other = { SYNOD_ADDRESS: 'a:7401', SYNOD_TOKEN: 't', SYNOD_IDENTITY_TOKEN_FILE: 'f', SYNOD_CONTEXT: 'work' };
    const env = JSON.stringify({ ...other, SYNOD_LOCAL_DIR: '/local' });
    expect(evaluate('start/own-cluster.mjs', `it.ownClusterEnv('127.0.0.1:7401', ${env})`).result).toEqual({
      SYNOD_ADDRESS: '127.0.0.1:7401',
      SYNOD_LOCAL_DIR: '/local',
    });
  });
});

describe('a bundle that is given a code cache', () => {
  const folder = mkdtempSync(join(tmpdir(), 'synod-code-cache-'));
  const entry = join(folder, 'main.cjs');
  afterAll(() => rmSync(folder, { recursive: true }));
  const cached = (source: string) => {
    writeFileSync(entry, source);
    return evaluate('build/bundle-code-cache.mjs', `it.addCodeCache(${JSON.stringify(entry)})`);
  };

  it('is ASCII, and does what it did', () => {
    expect(cached(`process.stdout.write('a…😀'.replace(/[…]/, 'é'));`).status).toBe(0);
    expect(readFileSync(join(folder, 'main.bundle.cjs'), 'utf8')).toMatch(/^[ -~]+$/);
    expect(spawnSync(process.execPath, [entry], { encoding: 'utf8' }).stdout).toBe('aé😀');
  });

  it('runs from the cache only with the Node that built it', () => {
    expect(cached(`process.stdout.write('cached');`).status).toBe(0);
    // V8 compares only the length of the source with the cache, so the output shows which of the two has run.
    const bundle = join(folder, 'main.bundle.cjs');
    writeFileSync(bundle, readFileSync(bundle, 'utf8').replace('cached', 'source'));
    const outputWith = (...flags: string[]) => spawnSync(process.execPath, [...flags, entry]).stdout.toString();
    const otherRelease = `data:text/javascript,Object.defineProperty(process, 'version', { value: 'v20.0.0' })`;

    expect(outputWith()).toBe('cached');
    expect(outputWith('--import', otherRelease)).toBe('source');
  });

  it.each(['String.raw`a…`', '/\\…/'])('is refused where an escape would change it: %s', (source) => {
    expect(cached(source)).toMatchObject({ status: 1, stderr: expect.stringContaining("can't be escaped") as string });
  });
});

describe('the prepare script', () => {
  const checkout = join(TOOLS, '..');
  it.each([
    ['npm ci in a checkout', false, 'ci', checkout, ''],
    ['npm install in a checkout', false, 'install', checkout, ''],
    ['npx in a checkout', false, 'exec', checkout, ''],
    ['npm pack', true, 'pack', checkout, ''],
    ['npm install -g .', true, 'install', checkout, 'true'],
    ['npm ci in a project that has Synod from git', true, 'ci', '/', ''],
  ])('%s builds: %s', (_what, builds, command, project, global) => {
    const env = JSON.stringify({ npm_command: command, npm_config_local_prefix: project, npm_config_global: global });
    expect(evaluate('lib/packing.mjs', `it.mustBuild(${env})`).result).toBe(builds);
  });

  it.each([
    ['pnpm, which runs it by name', true, 'run'],
    ['npm pack, which also runs prepare', false, 'pack'],
  ])('as the prepack script of %s, it builds: %s', (_what, builds, command) => {
    const env = { npm_lifecycle_event: 'prepack', npm_command: command, npm_config_local_prefix: checkout };
    expect(evaluate('lib/packing.mjs', `it.mustBuild(${JSON.stringify(env)})`).result).toBe(builds);
  });

  it('Yarn 1 is refused, and told to use the tarballs', () => {
    const env = { npm_config_user_agent: 'yarn/1.22.22 npm/? node/v24.0.0' };
    const { status, stderr } = spawnSync(process.execPath, [join(TOOLS, 'packaging/prepare.mjs')], {
      encoding: 'utf8',
      env,
    });
    expect(status).toBe(1);
    expect(stderr).toContain('tarballs');
  });
});

describe('the archives that Consul may come from', () => {
  it('are read from deb822 sources, without disabled, foreign and security ones', () => {
    const text = [
      'Types: deb\n# a comment\nURIs: mirror://a mirror://b\nSuites: bookworm bookworm-updates\nComponents: main\nSigned-By: /keys/debian.gpg',
      'Types: deb\nURIs: mirror://security\nSuites: bookworm-security\nComponents: main',
      'Enabled: no\nTypes: deb\nURIs: mirror://off\nSuites: bookworm\nComponents: main',
      'Types: deb-src\nURIs: mirror://src\nSuites: bookworm\nComponents: main',
      'Types: deb\nURIs: mirror://node\nSuites: nodistro\nComponents: main',
    ].join('\n\n');
    const files = JSON.stringify([{ path: 'debian.sources', text }]);
    expect(evaluate('fetch/consul.mjs', `it.systemArchives(${files})`).result).toEqual([
      { uri: 'mirror://a', signedBy: '/keys/debian.gpg' },
      { uri: 'mirror://b', signedBy: '/keys/debian.gpg' },
    ]);
  });

  it('are read from one-line sources', () => {
    const text =
      '# deb mirror://off x main\ndeb [arch=amd64 signed-by=/keys/d.gpg] mirror://a bookworm main contrib\ndeb mirror://a bookworm-updates main\n';
    const files = JSON.stringify([{ path: 'sources.list', text }]);
    expect(evaluate('fetch/consul.mjs', `it.systemArchives(${files})`).result).toEqual([
      { uri: 'mirror://a', signedBy: '/keys/d.gpg' },
    ]);
  });
});

describe('tools/fetch/consul.mjs', () => {
  it('without a binary that runs: status 3, nothing on stdout, the reason on stderr', () => {
    const { status, stdout, stderr } = spawnSync(process.execPath, [join(TOOLS, 'fetch/consul.mjs')], {
      encoding: 'utf8',
      env: { ...process.env, CONSUL_BIN: '/nowhere/consul' },
    });
    expect({ status, stdout }).toEqual({ status: 3, stdout: '' });
    expect(stderr).toContain('CONSUL_BIN=/nowhere/consul');
  });
});

describe('tools/fetch/peers.mjs', () => {
  it('asked for a server that it does not know: status 3, nothing on stdout, those that there are on stderr', () => {
    const { status, stdout, stderr } = spawnSync(process.execPath, [join(TOOLS, 'fetch/peers.mjs'), 'redis', 'mongo'], {
      encoding: 'utf8',
    });
    expect({ status, stdout }).toEqual({ status: 3, stdout: '' });
    expect(stderr).toContain('no server mongo; there are redis, postgres');
  });
});
