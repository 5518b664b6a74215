import { existsSync, readFileSync, rmSync } from 'node:fs';
import { parseJobFile } from '@synod/job-file';
import { parse, stringify } from 'yaml';
import { runCli } from '../bootstrap.js';
import { FakeIo } from '../testing/fake-io.spec-support.js';
import { useProjectFolder, writeFiles } from '../testing/project-folder.spec-support.js';

interface Changes {
  readonly metadata?: object;
  readonly spec?: object;
  readonly job?: object;
  readonly podMetadata?: object;
  readonly pod?: object;
  readonly container?: object;
}

interface Template {
  readonly namespace: string;
  readonly queues: string[];
  readonly metadata?: object;
  readonly spec: object;
}

useProjectFolder({});

function aCronJob({ metadata, spec, job, podMetadata, pod, container }: Changes = {}) {
  const containers = [{ name: 'main', image: 'app:1', command: ['report'], ...container }];
  const template = { metadata: podMetadata, spec: { restartPolicy: 'Never', containers, ...pod } };
  return {
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: { name: 'report', namespace: 'shop', ...metadata },
    spec: { schedule: '0 3 * * *', jobTemplate: { spec: { template, ...job } }, ...spec },
  };
}

async function synod(argv: string[], input: string | Buffer = '') {
  const io = new FakeIo();
  io.input = [Buffer.from(input)];
  return { status: await runCli(argv, io), stdout: io.stdout.text, stderr: io.stderr.text };
}

function importText(input: string | Buffer, ...flags: string[]) {
  return synod(['import', 'cronjobs', '-', '--out', 'out', ...flags], input);
}

/** Reads the written files as their users do: the job file with validation, and the values as YAML 1.1. */
async function written() {
  expect(await synod(['validate', 'out/jobs.yaml'])).toMatchObject({ status: 0 });
  const { schedules } = parseJobFile(readFileSync('out/jobs.yaml', 'utf8'), 'jobs.yaml');
  const values = parse(readFileSync('out/values.yaml', 'utf8'), { version: '1.1' }) as {
    pods: { templates: Record<string, Template> };
  };
  return { schedules, templates: Object.values(values.pods.templates) };
}

async function imported(changes: Changes) {
  const { status, stderr } = await importText(JSON.stringify(aCronJob(changes)));
  expect({ status, stderr }).toMatchObject({ status: 0 });
  const { schedules, templates } = await written();
  return { stderr, spec: schedules[0]?.spec, job: schedules[0]?.spec.job, template: templates[0] };
}

describe('defaults and settings', () => {
  it("a plain CronJob becomes a paused schedule with Kubernetes' defaults written out", async () => {
    const { template } = await imported({});
    expect(parse(readFileSync('out/jobs.yaml', 'utf8'))).toEqual({
      queues: { 'k8s-shop': {} },
      schedules: {
        'shop.report': {
          paused: true,
          cron: '0 3 * * *',
          timeZone: 'UTC',
          overlap: 'allowAll',
          catchUp: 'latest',
          job: {
            queue: 'k8s-shop',
            podTemplate: expect.stringMatching(/^shop-\w{10}$/) as unknown,
            image: 'app:1',
            pull: 'missing',
            exec: { command: 'report' },
            killGrace: '30s',
            retries: 6,
            retry: { initial: '10s', max: '10m', jitterPercent: 0 },
          },
        },
      },
    });
    expect(template).toEqual({
      namespace: 'shop',
      queues: ['k8s-shop'],
      spec: {
        automountServiceAccountToken: true,
        enableServiceLinks: true,
        securityContext: {},
        containers: [{ name: 'job', securityContext: {} }],
      },
    });
  });

  it.each([
    ['app', 'always'],
    ['host:5000/app', 'always'],
    ['app:latest', 'always'],
    [`app:latest@sha256:${'a'.repeat(64)}`, 'always'],
    [`app@sha256:${'a'.repeat(64)}`, 'missing'],
    ['host:5000/app:2', 'missing'],
  ])('the image %s gets pull: %s', async (image, pull) => {
    expect((await imported({ container: { image } })).job?.exec).toMatchObject({ image, pull });
  });

  it.each([
    ['0 0 */2 * 1', '0 0 1-31/2 * 1'],
    ['0 0 */2 * */3', '0 0 1-31/2 * 0-6/3'],
    ['0 0 */2 * *', '0 0 */2 * *'],
    ['0 0 */1 * 1', '0 0 * * 1'],
    ['0 0 5,* * 1', '0 0 * * 1'],
    ['? 0  ? * 1-5', '* 0 * * 1-5'],
    ['*/90 2-23/48 * * *', '0 2 * * *'],
    ['@weekly', '@weekly'],
    ['0 0 29 2 *', '0 0 29 2 *'],
    ['0 0 31 2,3 *', '0 0 31 2,3 *'],
    ['0 0 31 2 */2', '0 0 31 2 0-6/2'],
  ])("Kubernetes' schedule %s fires at the times of %s", async (schedule, cron) => {
    expect((await imported({ spec: { schedule } })).spec).toMatchObject({ cron });
  });

  it.each([
    [{ timeZone: 'Asia/Tokyo' }, { timeZone: 'Asia/Tokyo', dst: 'both' }],
    [
      { schedule: 'TZ=Europe/Oslo @daily', timeZone: 'UTC' },
      { cron: '@daily', timeZone: 'Europe/Oslo' },
    ],
    [{ schedule: '@every 1h30m0s', timeZone: 'UTC' }, { everyMs: 5_400_000 }],
    [{ concurrencyPolicy: 'Forbid' }, { overlap: 'bufferOne' }],
    [{ concurrencyPolicy: 'Forbid', startingDeadlineSeconds: 600 }, { overlap: 'skip' }],
    [{ concurrencyPolicy: 'Replace' }, { overlap: 'cancelOther' }],
    [{ startingDeadlineSeconds: 600 }, { catchUp: 'window', catchUpWindowMs: 600_000 }],
    [{ startingDeadlineSeconds: 600, schedule: '0,5 3 * * *' }, { catchUp: 'latest' }],
  ])("the CronJob's settings %j become %j", async (spec, expected) => {
    expect((await imported({ spec })).spec).toMatchObject(expected);
  });

  it.each([
    [{ schedule: '0 0 31 2 *' }, {}],
    [{ schedule: '* * 30,31 FEB ?', suspend: true }, {}],
    [{ schedule: '0 0 31 4,6,9,11 *', startingDeadlineSeconds: 600 }, {}],
    [{ schedule: '0 0 30 2 *', timeZone: 'Asia/Tokyo' }, { timeZone: 'Asia/Tokyo' }],
  ])('a CronJob with %j never fires, so its schedule runs only on request', async (changes, zone) => {
    const { spec, job, stderr } = await imported({ spec: changes });
    expect(spec).toEqual({ overlap: 'allowAll', job, ...zone });
    expect(stderr).toMatch(/shop\/report: .*only on request/);
  });

  it("the Job's deadline limits a workflow around the job, and the pod's deadline stays with each attempt", async () => {
    const metadata = { labels: { team: 'shop' } };
    const pod = { activeDeadlineSeconds: 60 };
    const plain = await imported({ metadata, pod, job: { completions: 2 } });
    rmSync('out', { recursive: true });
    const { job, template } = await imported({ metadata, pod, job: { completions: 2, activeDeadlineSeconds: 90 } });
    const { queue, labels, ...step } = plain.job ?? {};
    expect(job).toMatchObject({ queue, labels, startToCloseTimeoutMs: 90_000 });
    expect(job?.workflow?.steps).toMatchObject([{ name: 'main', job: step }]);
    expect(job?.workflow?.steps[0]?.job).not.toHaveProperty('startToCloseTimeoutMs');
    expect(template?.spec).toMatchObject({ activeDeadlineSeconds: 60 });
  });

  it("the Job's failure policy, completions, labels and grace period become the job's", async () => {
    const rules = [
      { action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget' }] },
      { action: 'FailJob', onExitCodes: { containerName: 'main', operator: 'In', values: [42] } },
    ];
    const { job } = await imported({
      metadata: { labels: { 'app.kubernetes.io/name': 'shop', canary: '' } },
      job: { backoffLimit: 2, completions: 5, parallelism: 2, podFailurePolicy: { rules } },
      pod: { terminationGracePeriodSeconds: 120 },
    });
    expect(job).toMatchObject({
      killGraceMs: 120_000,
      retry: { maxAttempts: 3, notRetriedExitCodes: [42] },
      array: { size: 5, maxRunning: 2, maxFailed: 1 },
      labels: { 'app.kubernetes.io/name': 'shop', canary: '' },
    });
  });

  it('a Job without retries runs at most once, unless it ignores disruptions', async () => {
    const podFailurePolicy = { rules: [{ action: 'Ignore', onPodConditions: [{ type: 'DisruptionTarget' }] }] };
    const items = [
      aCronJob({ job: { backoffLimit: 0 } }),
      aCronJob({ metadata: { name: 'tolerant' }, job: { backoffLimit: 0, podFailurePolicy } }),
    ];
    await importText(JSON.stringify(items));
    expect((await written()).schedules.map(({ spec }) => spec.job?.mode)).toEqual(['atMostOnce', undefined]);
  });

  it("a pod in its node's network uses the cluster's DNS, which knows the coordinators", async () => {
    const { template } = await imported({ pod: { hostNetwork: true, dnsPolicy: 'ClusterFirst' } });
    expect(template?.spec).toMatchObject({ hostNetwork: true, dnsPolicy: 'ClusterFirstWithHostNet' });
  });

  it('an empty serviceAccountName means the default account, which may turn the API token off', async () => {
    const metadata = { name: 'default', namespace: 'shop' };
    const account = { kind: 'ServiceAccount', metadata, automountServiceAccountToken: false };
    await importText(JSON.stringify([account, aCronJob({ pod: { serviceAccountName: '' } })]));
    expect((await written()).templates[0]?.spec).toMatchObject({ automountServiceAccountToken: false });
  });

  it('a request of zero stays small, and does not become the limit', async () => {
    const resources = { requests: { cpu: '0', memory: 0 }, limits: { cpu: 2, memory: '4Gi' } };
    expect((await imported({ container: { resources } })).job?.resources).toEqual({ cpu: 0.001, memory: 2 ** 20 });
  });

  it('memory and processors go to the job, rounded up, and other resources stay in the template', async () => {
    const limits = { cpu: '125m', memory: '1G', 'nvidia.com/gpu': 1 };
    const resources = { requests: { cpu: 0.07, memory: '0.5Gi' }, limits };
    const { job, template } = await imported({ container: { resources } });
    expect(job?.resources).toEqual({ cpu: 0.07, memory: 2 ** 29 });
    expect(job?.exec?.limits).toEqual({ cpuMaxPercent: 13, memoryMaxBytes: 954 * 2 ** 20 });
    expect(template?.spec).toHaveProperty('containers.0.resources', { limits: { 'nvidia.com/gpu': 1 } });
  });

  it('a request that equals its limit still does after rounding', async () => {
    const resources = { requests: { cpu: '125m' }, limits: { cpu: '125m' } };
    const { job } = await imported({ container: { resources } });
    expect(job).toMatchObject({ resources: { cpu: 0.13 }, exec: { limits: { cpuMaxPercent: 13 } } });
  });

  it('references to the renamed container follow it, and those to a sidecar stay', async () => {
    const limitOf = (containerName: string) => ({ resourceFieldRef: { containerName, resource: 'limits.cpu' } });
    const podWith = (name: string) => ({
      initContainers: [{ name: 'proxy', image: 'proxy', restartPolicy: 'Always', args: ['$(PORT)'] }],
      volumes: [{ name: 'info', downwardAPI: { items: [limitOf(name), limitOf('proxy')] } }],
    });
    const profileOf = (name: string) => ({
      annotations: { [`container.apparmor.security.beta.kubernetes.io/${name}`]: 'runtime/default' },
    });
    const { template } = await imported({ podMetadata: profileOf('main'), pod: podWith('main') });
    expect(template).toMatchObject({ metadata: profileOf('job'), spec: podWith('job') });
  });
});

describe('commands', () => {
  const SECRET = { name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } };

  it('$(VAR) and $$ are expanded once, from the literal values, as the kubelet does', async () => {
    const env = [
      { name: 'HOST', value: 'db' },
      { name: 'URL', value: '$(HOST):$(LATER)/$$(HOST)' },
      { name: 'LATER', value: '$&' },
      { name: 'EMPTY' },
    ];
    const args = ['$(URL)', '$$(HOST)', '$$$(HOST)', '$(LATER)', '$(EMPTY)', '$(date +%F)', '$(HOST'];
    const { job, template } = await imported({ container: { env, args } });
    expect(job?.exec?.args).toEqual(['db:$(LATER)/$(HOST)', '$(HOST)', '$db', '$&', '', '$(date +%F)', '$(HOST']);
    expect(template?.spec).toHaveProperty('containers.0.env', env);
  });

  it.each([
    ['PASSWORD', { env: [SECRET], command: ['sh', '-c', 'login $(PASSWORD)'] }],
    ['URL', { env: [SECRET, { name: 'URL', value: 'db://$(PASSWORD)' }], args: ['$(URL)'] }],
    ['user', { envFrom: [{ secretRef: { name: 'db' } }], args: ['--user=$(user)'] }],
    ['DB_SERVICE_HOST', { args: ['$(DB_SERVICE_HOST)'] }],
  ])('a command with $(%s), which only the kubelet knows, is not imported', async (name, container) => {
    const { status, stderr } = await importText(JSON.stringify(aCronJob({ container })));
    expect(status).toBe(1);
    expect(stderr).toContain(`shop/report is not imported: has $(${name})`);
  });

  it("a shell's own $(date) stays, with a note if envFrom could set that name", async () => {
    const container = { envFrom: [{ secretRef: { name: 'db' } }], command: ['/bin/sh', '-ec', 'echo $(date)'] };
    const { job, stderr } = await imported({ container });
    expect(job?.exec?.args).toEqual(['-ec', 'echo $(date)']);
    expect(stderr).toContain('shop/report: $(date) is left to the shell');
  });

  it('texts that YAML or a job file could mistake arrive unchanged', async () => {
    const texts = ['$HOME', '{{ name }}', '|', '010', 'on', '~', '! a', ' a\n\tb\n\n', 'a\r\nb', '# c', '$X\n\n'];
    const env = ['on', '0644', '1_000', '1:30', '2027-01-01'].map((value, index) => ({ name: `V${index}`, value }));
    const { job, template } = await imported({ container: { args: texts, env } });
    expect(job?.exec?.args).toEqual(texts);
    expect(template?.spec).toHaveProperty('containers.0.env', env);
  });

  it('characters that Helm would take for line breaks are escaped', async () => {
    await imported({ container: { env: [{ name: 'TEXT', value: 'a\u0085b\u2028c' }] } });
    expect(readFileSync('out/values.yaml', 'utf8')).toContain(String.raw`value: "a\u0085b\u2028c"`);
  });
});

describe('the report', () => {
  const JOB_NAME = { fieldRef: { fieldPath: "metadata.labels['job-name']" } };
  const onExitCode = (action: string, code: number) => ({
    podFailurePolicy: { rules: [{ action, onExitCodes: { operator: 'In', values: [code] }, onPodConditions: [] }] },
  });

  it.each<[string, Changes]>([
    ['ENTRYPOINT', { container: { command: undefined, args: ['--all'] } }],
    ['--namespace', { metadata: { namespace: undefined } }],
    ['spec.timezone', { spec: { timezone: 'Asia/Tokyo' } }],
    ['five fields', { spec: { schedule: '0 0 3 * * *' } }],
    ['Mars/Base', { spec: { timeZone: 'Mars/Base' } }],
    ['managedBy', { job: { managedBy: 'example.org/queue' } }],
    ['completionMode', { job: { completionMode: 'Indexed', completions: 2 } }],
    ['activeDeadlineSeconds is 0', { job: { activeDeadlineSeconds: 0 } }],
    ['activeDeadlineSeconds is 31536000', { job: { activeDeadlineSeconds: 31_536_000 } }],
    ['startingDeadlineSeconds is 0', { spec: { startingDeadlineSeconds: 0 } }],
    ['Mars/Base', { spec: { schedule: '0 0 31 2 *', timeZone: 'Mars/Base' } }],
    ['parallelism', { job: { parallelism: 3 } }],
    ['rules[0]', { job: onExitCode('Ignore', 1) }],
    ['job-name', { container: { env: [{ name: 'JOB', valueFrom: JOB_NAME }] } }],
    ['Job controller', { pod: { volumes: [{ name: 'info', downwardAPI: { items: [JOB_NAME] } }] } }],
    ['hostPID', { pod: { hostPID: true } }],
    ['containers proxy, app', { pod: { containers: [{ name: 'proxy' }, { name: 'app' }] } }],
    ['ephemeral-storage', { container: { resources: { limits: { 'ephemeral-storage': '20Mi' } } } }],
    ['uses job', { pod: { initContainers: [{ name: 'job' }] } }],
    ['command must be a list', { container: { command: 'report --all' } }],
    ['args[0] must be a string', { container: { args: [5] } }],
    ['not a quantity', { container: { resources: { limits: { memory: '1GB' } } } }],
  ])(
    'a CronJob whose problem is "%s" is left out, the others are imported, and the status is 1',
    async (text, changes) => {
      const items = [aCronJob(changes), aCronJob({ metadata: { name: 'other' } })];
      const { status, stderr } = await importText(JSON.stringify({ kind: 'List', items }));
      expect(status).toBe(1);
      expect(stderr.split('\n').filter((line) => line.includes('report is not imported'))).toContainEqual(
        expect.stringContaining(text),
      );
      expect((await written()).schedules.map(({ scheduleId }) => scheduleId)).toEqual(['shop.other']);
    },
  );

  it('a CronJob that is left out gets no notes about a schedule that it does not have', async () => {
    const { stderr } = await importText(JSON.stringify(aCronJob({ spec: { suspend: true }, pod: { hostPID: true } })));
    expect(stderr).toContain('hostPID');
    expect(stderr).not.toContain('leave its schedule paused');
  });

  it.each<[string, Changes]>([
    ['suspend', { spec: { suspend: true } }],
    ['Forbid', { spec: { concurrencyPolicy: 'Forbid', startingDeadlineSeconds: 600 } }],
    ['workflow', { job: { activeDeadlineSeconds: 90 } }],
    ["migrate has the job's image", { pod: { initContainers: [{ name: 'migrate', image: 'app:1' }] } }],
    ['failedJobsHistoryLimit', { spec: { failedJobsHistoryLimit: 0 } }],
    ['ttlSecondsAfterFinished', { job: { ttlSecondsAfterFinished: 0, backoffLimit: 0 } }],
    ['backoffLimit is lowered', { job: { backoffLimit: 2 ** 31 - 1 } }],
    ['OnFailure', { pod: { restartPolicy: 'OnFailure', terminationGracePeriodSeconds: 0 } }],
    ['ephemeral-storage', { container: { resources: { limits: { 'ephemeral-storage': '1Gi' } } } }],
    ['a signal', { job: onExitCode('FailJob', 137) }],
    ['init container', { job: onExitCode('FailJob', 3), pod: { initContainers: [{ name: 'migrate' }] } }],
    ['dnsPolicy', { pod: { dnsPolicy: 'Default' } }],
    ['rounded up', { container: { resources: { limits: { memory: '1G' } } } }],
    ['livenessProbe', { container: { livenessProbe: { exec: { command: ['true'] } } } }],
    ['example.org/owner', { metadata: { annotations: { 'example.org/owner': 'ann' } } }],
    ['logs/main.format', { podMetadata: { annotations: { 'logs/main.format': 'json' } } }],
  ])("a difference in %s is noted with the CronJob's name", async (text, changes) => {
    expect((await imported(changes)).stderr).toMatch(new RegExp(`shop/report: .*${text}`));
  });
});

describe('names', () => {
  it('equal templates are shared within a namespace, and each namespace has a queue of its own', async () => {
    const long = 'n'.repeat(62);
    const items = [
      aCronJob({ pod: { nodeSelector: { a: '1', b: '2' } } }),
      aCronJob({ metadata: { name: 'other' }, pod: { nodeSelector: { b: '2', a: '1' } }, container: { name: 'x' } }),
      ...['default', `${long}1`, `${long}2`].map((namespace) => aCronJob({ metadata: { namespace } })),
    ];
    expect(await importText(JSON.stringify(items))).toMatchObject({ status: 0 });
    const queues = (await written()).templates.flatMap((template) => template.queues);
    expect(queues.slice(0, 2)).toEqual(['k8s-shop', 'k8s-default']);
    expect([queues.length, new Set(queues).size]).toEqual([4, 4]);
  });

  it('a repeated CronJob, and one that needs a template too many, are left out', async () => {
    const names = [...Array(100).keys(), 0].map((number) => `c${number}`);
    const items = names.map((name) => aCronJob({ metadata: { name }, pod: { serviceAccountName: name } }));
    const { stderr } = await importText(JSON.stringify(items));
    expect(stderr).toMatch(/c99 is not imported: needs a template.*\n.*c0 is not imported: appears again/);
    expect((await written()).templates).toHaveLength(99);
  });
});

describe('files', () => {
  const RENDERED = `---
# Source: shop/templates/nothing.yaml
---
kind: ServiceAccount
metadata: { name: quiet }
automountServiceAccountToken: no
---
apiVersion: batch/v1beta1
kind: CronJob
metadata:
  name: report
  labels: { tier: a, tier: b }
  annotations:
spec:
  schedule: 0 3 * * *
  jobTemplate:
    spec:
      template:
        spec:
          serviceAccountName: quiet
          volumes: [{ name: keys, secret: { secretName: keys, defaultMode: 0440 } }]
          containers: [{ name: main, image: app, command: [du, ., 2027-01-01, 1:30] }]
`;

  it.each([
    ['UTF-8', Buffer.from(RENDERED)],
    ['UTF-16 with CRLF', Buffer.from(`\uFEFF${RENDERED.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ])("a chart's output in %s is read as Kubernetes reads it", async (_encoding, bytes) => {
    expect(await importText(bytes, '--namespace', 'shop')).toMatchObject({ status: 0 });
    const { schedules, templates } = await written();
    expect(schedules[0]?.spec.job).toMatchObject({
      labels: { tier: 'b' },
      exec: { args: ['.', '2027-01-01', '1:30'] },
    });
    expect(templates[0]?.spec).toMatchObject({
      automountServiceAccountToken: false,
      volumes: [{ secret: { defaultMode: 0o440 } }],
    });
  });

  it("the API server's list is read without its records and its status", async () => {
    const metadata = { uid: 'u', resourceVersion: '7', managedFields: [{ manager: 'kubectl' }] };
    const { kind: _kind, ...item } = aCronJob({ metadata, podMetadata: { creationTimestamp: null } });
    const list = { apiVersion: 'batch/v1', kind: 'CronJobList', items: [{ ...item, status: { active: [] } }] };
    const { status, stdout } = await importText(stringify(list), '--output', 'json');
    expect([status, JSON.parse(stdout)]).toMatchObject([0, [{ cronJob: 'shop/report', scheduleId: 'shop.report' }]]);
  });

  it.each(['', 'kind: List\nitems: []', 'NAME  SCHEDULE\nreport  @daily', 'a: [', 'name: {{ .Values.name }}'])(
    'the input %j is refused, and nothing is written',
    async (text) => {
      const { status, stderr } = await importText(text);
      expect([status, existsSync('out')]).toEqual([2, false]);
      expect(stderr).toContain('helm template');
    },
  );

  it('an existing file is replaced only with --force', async () => {
    writeFiles({ 'out/values.yaml': 'mine' });
    expect(await importText(JSON.stringify(aCronJob()))).toMatchObject({ status: 1 });
    expect([existsSync('out/jobs.yaml'), readFileSync('out/values.yaml', 'utf8')]).toEqual([false, 'mine']);
    expect(await importText(JSON.stringify(aCronJob()), '--force')).toMatchObject({ status: 0 });
    expect((await written()).templates).toHaveLength(1);
  });
});

it('a CronJob keeps a command and a schedule that a job file would be refused for', async () => {
  const command = ['/bin/sh', '-c', 'cp a b\nrm a\n'];
  const cronJob = aCronJob({ spec: { schedule: '0 3 1-7 * 1' }, container: { command } });
  expect(await importText(JSON.stringify(cronJob))).toMatchObject({ status: 0 });
  const { schedules } = await written();
  expect(schedules[0]?.spec).toMatchObject({ cron: '0 3 1-7 * 1', job: { exec: { args: command.slice(1) } } });
});
