import { chmodSync, mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { agentOptions } from './options.js';
import { cleanUp, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { containerUser } from '../../shared/containers/container-plan.js';
import { containerRefusal, containerRules, type ContainerRules } from './container-rules.js';
import { containerVariables } from '../../shared/containers/container-variables.js';
import { engineAccess } from '../containers/engine-access.js';
import { ContainerError } from '../../shared/containers/errors.js';
import { FakeEngine } from '../../shared/containers/fake-engine.spec-support.js';
import { digestOf, matchesImage } from '../../shared/containers/image-names.js';
import { checkedMount } from '../../shared/containers/mounts.js';

afterEach(cleanUp);

const parse = (...args: string[]) => containerRules(agentOptions.parse(args, {}), { PATH: new FakeEngine().directory });
const rules = (...args: string[]) => parse('--containers', 'podman', ...args) as ContainerRules;

describe('the options for containers', () => {
  it.each([
    [['--containers', 'docker'], '--containers'],
    [['--allow-images', 'python'], '--allow-images'],
    [['--allow-mounts', '/srv'], '--allow-mounts'],
    [['--allow-host-network'], '--allow-host-network'],
    [['--containers', 'podman', '--allow-mounts', 'srv'], '--allow-mounts'],
    [['--containers', 'podman', '--allow-mounts', '/srv:readonly'], '--allow-mounts'],
    [['--containers', 'podman', '--data', '/var/a,b'], '--data'],
  ])('%j are refused because of %s', (args, option) => {
    expect(() => parse(...args)).toThrow(new RegExp(`^${option}\\b`));
  });

  it('allow any image by default, but not the host’s network', () => {
    expect(containerRefusal('python:3', 'none', rules())).toBeUndefined();
    expect(containerRefusal('python:3', 'host', rules())).toContain('--allow-host-network');
    expect(containerRefusal('python:3', 'host', rules('--allow-host-network'))).toBeUndefined();
  });

  it('allow only listed images on a host that restricts commands', () => {
    const restricted = ['--allow-commands', '/bin/true'];
    expect(containerRefusal('python:3', undefined, rules(...restricted))).toContain('--allow-images');
    expect(containerRefusal('python:3', undefined, rules(...restricted, '--allow-images', 'python'))).toBeUndefined();
  });

  it.each(['--privileged', 'a b', 'dir:/etc', 'oci-archive:backup', 'docker://python'])('never allow %j', (image) => {
    expect(containerRefusal(image, undefined, rules())).toContain('is not the name of an image');
  });
});

describe('image names', () => {
  it.each([
    ['*', 'example.com/a/b:1', true],
    ['python', 'python:3.13', true],
    ['python', 'docker.io/library/python@sha256:ab', true],
    ['docker.io/library/python:3.*', 'python:3.13', true],
    ['docker.io/*', 'bitnami/redis', true],
    ['python:latest', 'python', true],
    ['example.com:5000/team/*', 'example.com:5000/team/a/b:1', true],
    ['*.example.com/app', 'eu.example.com/app:1', true],
    ['python:3@sha256:ab', 'python:3@sha256:ab', true],
    ['python', 'python-evil', false],
    ['python', 'other.example/python', false],
    ['python:3.13', 'python:3x13', false],
    ['python:3.13', 'python:3.13@sha256:ab', false],
    ['team*', 'team.other.example/app', false],
    ['*.example.com/*', 'other.example/eu.example.com/app', false],
    ['example.com/team/*', 'example.com/teams/app', false],
  ])('the pattern %s covers %s: %s', (pattern, image, expected) => {
    expect(matchesImage(pattern, image)).toBe(expected);
  });

  it('have the digest of their own repository, or else the image’s id', () => {
    const repoDigests = ['mirror.example/python@sha256:aa', 'docker.io/library/python@sha256:bb'];
    expect(digestOf('python:3', { id: 'ff', repoDigests })).toBe('sha256:bb');
    expect(digestOf('python@sha256:cc', { id: 'ff', repoDigests })).toBe('sha256:cc');
    expect(digestOf('built:1', { id: 'ff', repoDigests: [] })).toBe('sha256:ff');
  });
});

describe('a mount', () => {
  let root: string;

  beforeEach(() => {
    root = realpathSync(temporaryFolder());
    for (const name of ['data/in', 'data/a,b', 'data2', 'ref/fixed', 'other/deep']) {
      mkdirSync(join(root, name), { recursive: true });
    }
    symlinkSync(join(root, 'other/deep'), join(root, 'data/out'));
    symlinkSync(join(root, 'data/a,b'), join(root, 'data/comma'));
    symlinkSync(join(root, 'data'), join(root, 'alias'));
  });

  const check = (source: string, readOnly = false, target = '/mnt') => {
    const { allowMounts } = rules('--allow-mounts', `${root}/alias,${root}/ref,${root}/ref/fixed:ro`);
    return checkedMount({ source: `${root}/${source}`, target, readOnly }, allowMounts);
  };

  it('is refused by default', () => {
    expect(() => checkedMount({ source: root, target: '/mnt', readOnly: true }, [])).toThrow('no --allow-mounts');
  });

  it.each(['data/in', 'alias/in'])('of %s is allowed, and uses the resolved path', (source) => {
    expect(check(source).source).toBe(join(root, 'data/in'));
  });

  it.each(['data2', 'data/out', 'data/out/..', 'data/../other', 'nowhere'])('of %s is not allowed', (source) => {
    expect(() => check(source)).toThrow('does not allow');
  });

  it('of a missing path says so', () => {
    expect(() => check('data/none')).toThrow('is not on this host');
  });

  it.each(['ref/fixed', 'ref'])('of %s, which has a read-only part, must be read-only', (source) => {
    expect(() => check(source)).toThrow('only read-only');
    expect(check(source, true).readOnly).toBe(true);
  });

  it.each([
    ['data/comma', '/mnt'],
    ['data/in', '/mnt,source=/'],
    ['data/in', '/mnt"'],
    ['data/in', 'mnt'],
  ])('of %s at %j can’t add a setting to the engine’s flag', (source, target) => {
    expect(() => check(source, false, target)).toThrow("can't be mounted");
  });
});

describe('the user of a container', () => {
  const ROOT = { uid: 0, gid: 0 };
  const AGENT = { uid: 900, gid: 901 };
  const NOBODY = { uid: 65_534, gid: 65_534 };

  it('is the job’s user, whatever the image says', () => {
    expect(containerUser(NOBODY, { user: 'root' }, false, ROOT)).toEqual({ flag: '65534:65534', directories: NOBODY });
  });

  it('is the image’s user if the job would run as root only because the agent does', () => {
    expect(containerUser(undefined, { user: 'app' }, false, ROOT)).toEqual({ flag: undefined, directories: 'anyone' });
    expect(containerUser(undefined, { user: '' }, false, ROOT)).toEqual({ flag: undefined, directories: undefined });
  });

  it('is the agent’s own user if that is not root, which a rootless engine calls root', () => {
    expect(containerUser(undefined, { user: 'app' }, false, AGENT).flag).toBe('900:901');
    expect(containerUser(undefined, { user: 'app' }, true, AGENT).flag).toBe('0:0');
  });
});

describe('the variables of a container', () => {
  it.each(['a\nb', 'a\r', 'x'.repeat(70_000)])(
    'that don’t fit on a line are carried under another name (%#)',
    (KEY) => {
      const { file, carried } = containerVariables({ KEY });
      expect({ file, carried }).toEqual({ file: '', carried: { SYNOD_ENV_0: `KEY=${KEY}` } });
    },
  );

  it('need no shell in the image for a parameter of several lines', () => {
    expect(containerVariables({ SYNOD_PARAM_A: 'a\nb' })).toMatchObject({ prelude: [] });
  });

  it.each(['A\nHOME', '#A', 'A B'])('can’t have the name %j', (name) => {
    expect(() => containerVariables({ [name]: '1' })).toThrow(ContainerError);
  });
});

describe('jobs without an image can reach the engine', () => {
  it('if they run as the agent’s user, or may name any user', async () => {
    expect(await engineAccess(undefined, {})).toBeDefined();
    expect(await engineAccess(undefined, { jobUser: 'nobody' })).toBeDefined();
  });

  // Only root can run jobs as another user.
  (process.getuid?.() === 0 ? it : it.skip)('if one of their users may write to its socket', async () => {
    const socket = join(temporaryFolder(), 'engine.sock');
    const confined = { jobUser: 'nobody', allowUsers: [] };
    writeFileSync(socket, '', { mode: 0o660 });
    expect(await engineAccess(`unix://${socket}`, confined)).toBeUndefined();
    expect(await engineAccess(`unix://${socket}`, { ...confined, allowUsers: ['root'] })).toContain('root');
    chmodSync(socket, 0o666);
    expect(await engineAccess(`unix://${socket}`, confined)).toContain('nobody');
  });
});
