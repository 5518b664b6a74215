import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '@synod/conformance';
import { parse } from 'yaml';
import { DockerRegistry, REGISTRY_LOGIN } from '../harness/docker-registry.js';
import { appMain, NODE, runToEnd } from '../harness/processes.js';
import { createWorkDirectory } from '../harness/work-directory.js';

const BOTH = { Entrypoint: ['/app', '$(REGION)'], Cmd: ['serve'] };
const ARGS = { args: ['report', '$(REGION)'] };

const foundRegistry = findProgram('docker-registry.mjs');
const foundReaders = findProgram('image-readers.mjs');
const registryProgram = 'path' in foundRegistry ? foundRegistry.path : '';
const readers = 'path' in foundReaders ? foundReaders.path : '';
const describeWithPrograms = registryProgram === '' || readers === '' ? describe.skip : describe;

function aCronJob(name: string, image: string, container: object = {}, pod: object = {}) {
  const containers = [{ name: 'main', image, env: [{ name: 'REGION', value: 'north' }], ...container }];
  return {
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: { name, namespace: 'shop' },
    spec: { schedule: '@daily', jobTemplate: { spec: { template: { spec: { containers, ...pod } } } } },
  };
}

describeWithPrograms('synod import cronjobs --read-images (2 real registries, no cluster)', () => {
  let open: DockerRegistry;
  let closed: DockerRegistry;
  let digest: string;

  /** Imports as a user who has installed only this reader. Returns each schedule's command, and the messages. */
  async function importWith(reader: string, cronJobs: readonly object[], login?: string) {
    const home = createWorkDirectory('synod-read-images-');
    for (const folder of ['bin', '.docker/cli-plugins', '.config/containers'])
      mkdirSync(join(home, folder), { recursive: true });
    symlinkSync(join(readers, reader), join(home, 'bin', reader));
    symlinkSync(join(readers, 'docker-buildx'), join(home, '.docker/cli-plugins/docker-buildx'));
    const auths = login === undefined ? {} : { [closed.address]: { auth: btoa(login) } };
    writeFileSync(join(home, '.docker/config.json'), JSON.stringify({ auths }));
    const withoutTls = [open, closed].map(({ address }) => `[[registry]]\nlocation = "${address}"\ninsecure = true\n`);
    writeFileSync(join(home, '.config/containers/registries.conf'), withoutTls.join(''));

    const args = [appMain('cli'), 'import', 'cronjobs', '-', '--out', home, '--read-images'];
    const env = { HOME: home, PATH: join(home, 'bin'), DOCKER_CONFIG: join(home, '.docker') };
    const { status, stderr } = await runToEnd(NODE, args, { env, stdin: JSON.stringify(cronJobs) });
    expect(stderr).toContain('wrote jobs.yaml');
    const { schedules } = parse(readFileSync(join(home, 'jobs.yaml'), 'utf8')) as {
      schedules: Record<string, { job: { exec: { command: string; args?: string[] } } }>;
    };
    const commands = Object.entries(schedules).map(([id, { job }]) => [
      id,
      [job.exec.command, ...(job.exec.args ?? [])],
    ]);
    return { status, stderr, commands: Object.fromEntries(commands) as object };
  }

  beforeAll(async () => {
    open = await DockerRegistry.start(registryProgram, 'public');
    closed = await DockerRegistry.start(registryProgram, 'private');
    await open.push('entrypoint', { 'linux/amd64': { Entrypoint: ['/app', '-v'] } });
    await open.push('cmd', { 'linux/amd64': { Entrypoint: null, Cmd: ['/bin/sh', '-c', 'echo $$ $(date)'] } });
    digest = await open.push('both', { 'linux/amd64': BOTH });
    await open.push('neither', { 'linux/amd64': {} });
    await open.push('windows', { 'windows/amd64': { Cmd: ['app.exe'] } });
    await open.push('arm', { 'linux/arm64': { Cmd: ['/arm'] } });
    await open.push('arm-index', { 'linux/arm64': { Cmd: ['/arm'] }, 'unknown/unknown': {} });
    await open.push('several', {
      'windows/amd64': { Entrypoint: ['app.exe'] },
      'linux/arm64': { Entrypoint: ['/arm'] },
      'linux/amd64': { Entrypoint: ['/intel'] },
    });
    await closed.push('private', { 'linux/amd64': { Entrypoint: ['/private'] } });
  });

  afterAll(async () => {
    await Promise.all([open.kill(), closed.kill()]);
  });

  describe.each(['crane', 'skopeo', 'docker'])('%s', (reader) => {
    const image = (name: string) => `${open.address}/${name}`;

    it('each imported command is the one that the kubelet would run', async () => {
      const cronJobs = [
        ...['entrypoint', 'cmd', 'both', 'several', 'arm', 'arm-index'].map((name) => aCronJob(name, image(name))),
        ...['entrypoint', 'cmd', 'both', 'neither'].map((name) => aCronJob(`${name}-args`, image(name), ARGS)),
        aCronJob('own', image('both'), { command: ['/own'] }),
        aCronJob('pinned', image(`both:gone@${digest}`)),
        aCronJob('several-arm', image('several'), {}, { nodeSelector: { 'kubernetes.io/arch': 'arm64' } }),
        aCronJob('private', `${closed.address}/private`),
      ];
      const result = await importWith(reader, cronJobs, REGISTRY_LOGIN);
      expect(result).toMatchObject({ status: 0, stderr: expect.stringContaining(`with ${reader}`) as unknown });
      expect(result.commands).toEqual({
        'shop.entrypoint': ['/app', '-v'],
        'shop.entrypoint-args': ['/app', '-v', 'report', 'north'],
        'shop.cmd': ['/bin/sh', '-c', 'echo $$ $(date)'],
        'shop.cmd-args': ['report', 'north'],
        'shop.both': ['/app', '$(REGION)', 'serve'],
        'shop.both-args': ['/app', '$(REGION)', 'report', 'north'],
        'shop.neither-args': ['report', 'north'],
        'shop.own': ['/own'],
        'shop.pinned': ['/app', '$(REGION)', 'serve'],
        'shop.several': ['/intel'],
        'shop.several-arm': ['/arm'],
        'shop.arm': ['/arm'],
        'shop.arm-index': ['/arm'],
        'shop.private': ['/private'],
      });
    });

    it('an image without a login, a command or the right platform refuses only its own CronJob', async () => {
      const cronJobs = [
        ...['entrypoint', 'neither', 'windows', 'absent'].map((name) => aCronJob(name, image(name))),
        aCronJob('mainframe', image('several'), {}, { nodeSelector: { 'kubernetes.io/arch': 's390x' } }),
        aCronJob('private', `${closed.address}/private`),
      ];
      const { status, stderr, commands } = await importWith(reader, cronJobs);
      expect({ status, commands }).toEqual({ status: 1, commands: { 'shop.entrypoint': ['/app', '-v'] } });
      expect(stderr).toMatch(/neither is not imported: .*has no ENTRYPOINT or CMD/);
      expect(stderr).toMatch(/windows is not imported: .*only for windows\/amd64/);
      expect(stderr).toMatch(/absent is not imported: .*(?:manifest unknown|not found)/);
      expect(stderr).toMatch(/mainframe is not imported: .*can't be read for linux\/s390x/);
      expect(stderr).toMatch(
        /private is not imported: .*(?:authentication required|authorization failed|unauthorized)/i,
      );
    });
  });
});
