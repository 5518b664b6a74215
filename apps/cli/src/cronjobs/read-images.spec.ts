import { chmodSync, existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parse } from 'yaml';
import { runCli } from '../bootstrap.js';
import { FakeIo } from '../testing/fake-io.spec-support.js';
import { useProjectFolder, writeFiles } from '../testing/project-folder.spec-support.js';
import { ImageConfigs } from './image-configs.js';

const DIGEST = `sha256:${'a'.repeat(64)}`;
const BOTH = { Entrypoint: ['app', '-v'], Cmd: ['serve'] };

useProjectFolder({});

/** Installs a program that records its arguments, and then runs a shell's text. */
function install(name: string, script: string): void {
  writeFiles({ [`bin/${name}`]: `#!/bin/sh\necho "${name} $*" >> '${resolve('calls')}'\n${script}\n` });
  chmodSync(`bin/${name}`, 0o755);
}

function printing(output: unknown): string {
  return `printf %s '${JSON.stringify(output)}'`;
}

function anImage(config: object, architecture = 'amd64', os = 'linux') {
  return { os, architecture, config };
}

function calls(): string[] {
  return existsSync('calls') ? readFileSync('calls', 'utf8').trimEnd().split('\n') : [];
}

/** Imports a CronJob for each pod. Their schedules are `shop.0`, `shop.1` and so on. */
async function importPods(pods: readonly object[], flags = ['--read-images']) {
  const cronJobs = pods.map((spec, index) => ({
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: { name: String(index), namespace: 'shop' },
    spec: { schedule: '@daily', jobTemplate: { spec: { template: { spec } } } },
  }));
  const io = new FakeIo({ PATH: resolve('bin') });
  io.input = [Buffer.from(JSON.stringify(cronJobs))];
  const status = await runCli(['import', 'cronjobs', '-', '--out', 'out', ...flags], io);
  const { schedules } = parse(existsSync('out') ? readFileSync('out/jobs.yaml', 'utf8') : 'schedules: {}') as {
    schedules: Record<string, { job: { exec: { command: string; args?: string[]; cwd?: string } } }>;
  };
  const execs = Object.values(schedules).map(({ job }) => job.exec);
  const commands = execs.map(({ command, args = [] }) => [command, ...args]);
  return { status, stderr: io.stderr.text, execs, commands };
}

function aPod(container: object = {}, pod: object = {}) {
  return { containers: [{ name: 'main', image: 'app:1', ...container }], ...pod };
}

describe('the command', () => {
  it.each([
    [BOTH, {}, ['app', '-v', 'serve']],
    [BOTH, { command: [], args: [] }, ['app', '-v', 'serve']],
    [BOTH, { args: ['report'] }, ['app', '-v', 'report']],
    [{ Entrypoint: ['app'], Cmd: null }, {}, ['app']],
    [{ Entrypoint: null, Cmd: ['serve', '-v'] }, {}, ['serve', '-v']],
    [{ Cmd: ['serve'] }, { args: ['report'] }, ['report']],
    [{ Entrypoint: [''], Cmd: ['serve'] }, {}, ['serve']],
    [{}, { args: ['report'] }, ['report']],
  ])('an image with %j in a container with %j runs %j, with a note', async (config, container, command) => {
    install('crane', printing(anImage(config)));
    const { status, commands, stderr } = await importPods([aPod(container)]);
    expect({ status, commands }).toEqual({ status: 0, commands: [command] });
    expect(stderr).toContain('shop/0: the command of its image for linux/amd64 is now fixed in jobs.yaml');
  });

  it('a CronJob is refused if neither it nor its image names a command', async () => {
    install('crane', printing(anImage({})));
    expect((await importPods([aPod()])).stderr).toMatch(/not imported: .* app:1 has no ENTRYPOINT or CMD/);
  });

  it("variables are expanded in args, but not in the image's ENTRYPOINT and CMD or from its ENV", async () => {
    install('crane', printing(anImage({ Entrypoint: ['app', '$(A)$$'], Cmd: ['$(SECRET)'], Env: ['B=image'] })));
    const env = [
      { name: 'A', value: 'pod' },
      { name: 'SECRET', valueFrom: { secretKeyRef: { name: 'db', key: 'url' } } },
    ];
    expect((await importPods([aPod({ env }), aPod({ env, args: ['$(A)$$', '$(B)'] })])).commands).toEqual([
      ['app', '$(A)$$', '$(SECRET)'],
      ['app', '$(A)$$', 'pod$', '$(B)'],
    ]);
  });

  it("args after an ENTRYPOINT of sh -c are a shell's text", async () => {
    install('crane', printing(anImage({ Entrypoint: ['sh', '-c'] })));
    const { commands } = await importPods([aPod({ envFrom: [{ secretRef: { name: 'db' } }], args: ['echo $(date)'] })]);
    expect(commands).toEqual([['sh', '-c', 'echo $(date)']]);
  });

  it.each([
    [undefined, undefined, '/'],
    ['/', undefined, '/'],
    ['/app', undefined, undefined],
    [undefined, '/data', '/data'],
  ])('with WORKDIR %s and workingDir %s, the cwd is %s', async (WorkingDir, workingDir, cwd) => {
    install('crane', printing(anImage({ ...BOTH, WorkingDir })));
    const { execs, stderr } = await importPods([aPod({ workingDir })]);
    expect(execs.map((exec) => exec.cwd)).toEqual([cwd]);
    expect(stderr).not.toContain('/synod/work');
  });
});

describe('the programs', () => {
  it('without --read-images no program runs, and the refusal names the flag', async () => {
    install('crane', printing(anImage(BOTH)));
    expect((await importPods([aPod()], [])).stderr).toMatch(/shop\/0 is not imported: .*--read-images/);
    expect(calls()).toEqual([]);
  });

  it.each([
    [['docker', 'skopeo', 'crane'], `crane config --platform=linux/amd64 host:5000/app:1@${DIGEST}`],
    [
      ['docker', 'skopeo'],
      `skopeo --override-os=linux --override-arch=amd64 inspect --config docker://host:5000/app@${DIGEST}`,
    ],
    [['docker'], `docker buildx imagetools inspect --format={{json .Image}} host:5000/app:1@${DIGEST}`],
  ])('of the programs %j, only the preferred one runs', async (names, call) => {
    for (const name of names) install(name, printing(anImage(BOTH)));
    expect(await importPods([aPod({ image: `host:5000/app:1@${DIGEST}` })])).toMatchObject({ status: 0 });
    expect(calls()).toEqual([call]);
  });

  it('without any program, only the CronJobs that need one are refused', async () => {
    writeFiles({ 'bin/crane/README': 'a folder', 'bin/skopeo': 'not executable' });
    const { commands, stderr } = await importPods([aPod(), aPod({ command: ['own'] })]);
    expect(commands).toEqual([['own']]);
    expect(stderr).toMatch(/shop\/0 is not imported: .*none of crane, skopeo and docker/);
  });

  it("each needed image is read once, and an unreadable one refuses only its CronJobs, with the program's cause", async () => {
    install('crane', `[ "$3" = private ] && echo UNAUTHORIZED >&2 && exit 1\n${printing(anImage({ Cmd: ['serve'] }))}`);
    const pods = ['private', 'public', 'private', 'public'].map((image) => aPod({ image }));
    const { status, commands, stderr } = await importPods([...pods, aPod({ command: ['own'] })]);
    expect({ status, commands }).toEqual({ status: 1, commands: [['serve'], ['serve'], ['own']] });
    expect(stderr.match(/shop\/\d(?= is not imported: .*crane failed: UNAUTHORIZED)/g)).toEqual(['shop/0', 'shop/2']);
    expect(calls().filter((call) => call.startsWith('crane config'))).toHaveLength(2);
  });

  it.each(['--insecure', '-v', 'oci:/tmp/app', 'docker-daemon:app:1', 'docker://app', 'app --insecure', '$(id)'])(
    'the image %s reaches no program',
    async (image) => {
      install('skopeo', printing(anImage(BOTH)));
      expect(await importPods([aPod({ image })])).toMatchObject({ status: 1, commands: [] });
      expect(calls()).toEqual([]);
    },
  );

  it.each([
    ['echo welcome', 'docker printed no configuration'],
    [printing(anImage({ Entrypoint: 'app' })), 'docker printed no configuration'],
    ['echo "unknown flag: --format" >&2; exit 125', 'plugin buildx'],
    ['read -r answer', 'docker failed'],
  ])('a program that does `%s` refuses the CronJob with "%s"', async (script, cause) => {
    install('docker', script);
    expect(await importPods([aPod()])).toMatchObject({ status: 1, stderr: expect.stringContaining(cause) as unknown });
  });

  it('a program that never ends is killed', async () => {
    install('crane', 'trap "" TERM; kill -STOP $$');
    const images = new ImageConfigs({ PATH: resolve('bin') }, () => undefined, 50);
    expect(await images.get('app', 'amd64')).toEqual({ cause: 'crane did not finish in 0.05 s' });
  });
});

describe('platforms', () => {
  const PLATFORMS = {
    'windows/amd64': anImage({ Cmd: ['app.exe'] }, 'amd64', 'windows'),
    'linux/arm64/v8': anImage({ Cmd: ['arm'] }, 'arm64'),
    'linux/amd64': anImage({ Cmd: ['intel'] }),
  };
  const selecting = (architecture: string) => aPod({}, { nodeSelector: { 'kubernetes.io/arch': architecture } });
  const requiring = (operator: string, values: string[]) => {
    const nodeSelectorTerms = [{ matchExpressions: [{ key: 'kubernetes.io/arch', operator, values }] }];
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
    return aPod({}, { affinity: { nodeAffinity } });
  };

  it('the platform is linux/amd64, unless the pod selects only other architectures', async () => {
    install('docker', printing(PLATFORMS));
    const onIntel = [aPod(), requiring('In', ['arm64', 'amd64']), requiring('NotIn', ['arm64'])];
    const { commands } = await importPods([...onIntel, selecting('arm64'), requiring('In', ['arm64'])]);
    expect(commands.flat()).toEqual(['intel', 'intel', 'intel', 'arm', 'arm']);
  });

  it.each([
    ['s390x', 'it is only for windows/amd64, linux/arm64, linux/amd64'],
    ['arm64 --insecure', 'write one such as amd64'],
  ])('a pod that selects the architecture %s is refused', async (architecture, cause) => {
    install('docker', printing(PLATFORMS));
    expect((await importPods([selecting(architecture)])).stderr).toContain(cause);
  });

  it('an image with one architecture is used, and the note names that architecture', async () => {
    install('crane', printing(PLATFORMS['linux/arm64/v8']));
    expect((await importPods([aPod()])).stderr).toContain('shop/0: the command of its image for linux/arm64');
  });

  it.each([
    ['crane', 'manifest*'],
    ['skopeo', '*--raw*'],
  ])('%s reads the only image of an index that lacks the platform', async (name, indexArguments) => {
    const image = { digest: DIGEST, platform: { os: 'linux', architecture: 'arm64' } };
    const attestation = { digest: 'sha256:0', platform: { os: 'unknown', architecture: 'unknown' } };
    const script = [
      'case "$*" in',
      `${indexArguments}) ${printing({ manifests: [image, attestation] })};;`,
      `*@${DIGEST}) ${printing(PLATFORMS['linux/arm64/v8'])};;`,
      '*) echo "no child with platform linux/amd64" >&2; exit 1;;',
      'esac',
    ];
    install(name, script.join('\n'));
    const { commands, stderr } = await importPods([aPod()]);
    expect(commands).toEqual([['arm']]);
    expect(stderr).toContain('the command of its image for linux/arm64');
  });

  it('an image for Windows is refused', async () => {
    install('crane', printing(PLATFORMS['windows/amd64']));
    expect((await importPods([aPod()])).stderr).toMatch(/not imported: .*it is only for windows\/amd64/);
  });
});
