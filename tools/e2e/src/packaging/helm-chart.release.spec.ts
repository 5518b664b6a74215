import { cpSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findProgram } from '@synod/conformance';
import { parseAllDocuments } from 'yaml';
import { ControlPlane } from '../harness/kubernetes/control-plane.js';
import type { PodSpec } from '../harness/kubernetes/objects.js';
import { snippetsOf } from '../harness/snippets.js';
import { ROOT, until } from '../index.js';

const CHART = 'deploy/helm/synod';
const MONITORED = 'serviceMonitor.enabled=true,serviceMonitor.tokenSecret=metrics';
const SCALED = 'agents.autoscaling.enabled=true,agents.autoscaling.prometheusUrl=http://prometheus:9090';
const CUSTOMIZED = [
  'image.registry=team,image.pullSecrets[0].name=login,service.type=NodePort,service.annotations.a=b',
  'service.ipFamilyPolicy=PreferDualStack',
  'coordinators.replicas=5,coordinators.antiAffinity=required,coordinators.storage.className=fast',
  ...['coordinators', 'agents'].flatMap((component) =>
    [
      'extraArgs[0]=--log-level=debug',
      'extraEnv[0].name=A',
      'extraVolumes[0].name=more',
      'extraVolumes[0].secret.secretName=more',
      'extraVolumeMounts[0].name=more',
      'extraVolumeMounts[0].mountPath=/more',
      'podAnnotations.a=b',
      'podLabels.a=b',
      'nodeSelector.a=b',
      'tolerations[0].operator=Exists',
      'priorityClassName=high',
      'serviceAccountName=own',
    ].map((setting) => `${component}.${setting}`),
  ),
].join(',');
const PODS = 'pods.enabled=true,pods.namespace=jobs,pods.createNamespace=false';
const IN_SHOP = 'pods.templates.report.queues={shop},pods.templates.report.namespace=shop';
const CUSTOMIZED_PODS = [
  'pods.replicas=3,pods.capacity=7,pods.startTimeout=1h,pods.labels.zone=a,pods.labels.disk=ssd',
  'pods.launcher.extraArgs[0]=--log-level=debug,pods.launcher.podAnnotations.a=b,pods.launcher.podLabels.a=b',
  'pods.launcher.nodeSelector.a=b,pods.launcher.tolerations[0].operator=Exists,pods.launcher.priorityClassName=high',
].join(',');

interface Rendered {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly data?: Readonly<Record<string, string>>;
  readonly rules?: readonly object[];
  readonly spec: Readonly<Record<string, unknown>> & {
    readonly template?: { readonly spec: Omit<PodSpec, 'volumes'> & Partial<Pick<PodSpec, 'volumes'>> };
  };
}

function launchersIn(objects: readonly Rendered[]): Rendered[] {
  return objects.filter(({ kind, metadata }) => kind === 'StatefulSet' && metadata.name === 'synod-agent-launcher');
}

function podTemplatesIn(objects: readonly Rendered[]): unknown {
  return JSON.parse(objects.map(({ data }) => data?.['templates.json']).find(Boolean) ?? '');
}

const found = findProgram('kubernetes.mjs');
if ('missing' in found) process.stderr.write(`skipped: the Helm chart: ${found.missing}\n`);

('path' in found ? describe : describe.skip)('the Helm chart and a real API server', () => {
  let plane: ControlPlane;

  const template = (settings: string, release = 'synod') =>
    plane.run('helm', ['template', release, CHART, '--namespace=restricted', `--set=${settings}`]);
  const dryRun = (manifest: string) =>
    plane.run('kubectl', ['create', '--dry-run=server', '--validate=strict', '-o=json', '-f=-'], manifest);

  /** Renders the chart, and returns its objects as the API server has accepted them. */
  async function accepted(settings: string, release?: string): Promise<Rendered[]> {
    const rendered = await template(settings, release);
    expect(rendered).toMatchObject({ status: 0, stderr: '' });
    const result = await dryRun(rendered.stdout);
    expect(result).toMatchObject({ status: 0 });
    return result.stdout.split(/^(?=\{)/m).map((text) => JSON.parse(text) as Rendered);
  }

  /** Renders the chart with a values file, whose numbers Helm reads differently from those of `--set`. */
  const templateWith = (values: string, chart = CHART, ...flags: string[]) =>
    plane.run('helm', ['template', 'shop', chart, '--namespace=restricted', '--values=-', ...flags], values);

  /** Creates a chart that depends on this chart once for each alias, and returns its directory. */
  function parentChart(...aliases: readonly string[]): string {
    const directory = mkdtempSync(join(plane.directory, 'parent-'));
    mkdirSync(join(directory, 'charts'));
    cpSync(join(ROOT, CHART), join(directory, 'charts/synod'), { recursive: true });
    const dependencies = aliases.map((alias) => ({
      name: 'synod',
      version: '*',
      alias,
      condition: `${alias}.enabled,global.enabled`,
    }));
    const chart = { apiVersion: 'v2', name: 'parent', version: '1.0.0', dependencies };
    writeFileSync(join(directory, 'Chart.yaml'), JSON.stringify(chart));
    return directory;
  }

  /** Submits the pod of a workload, because Pod Security only warns about the workload itself. */
  function admitPod(objects: readonly Rendered[], kind: string, changes: object = {}) {
    const spec = objects.find((object) => object.kind === kind)?.spec.template?.spec;
    const claim = { name: 'data', persistentVolumeClaim: { claimName: 'data' } };
    const volumes = [...(spec?.volumes ?? []), ...(kind === 'StatefulSet' ? [claim] : [])];
    return plane.call('POST', '/api/v1/namespaces/restricted/pods?dryRun=All&fieldValidation=Strict', {
      metadata: { name: 'pod' },
      spec: { ...spec, volumes, serviceAccountName: 'default', ...changes },
    });
  }

  /** Defines a kind of another project without a schema, so that the API server takes objects of that kind. */
  async function defineKind(group: string, version: string, kind: string): Promise<void> {
    const plural = `${kind.toLowerCase()}s`;
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const versions = [{ name: version, served: true, storage: true, schema }];
    await plane.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
      metadata: { name: `${plural}.${group}` },
      spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
    });
    await until(kind, async () => ((await plane.run('kubectl', ['get', plural])).status === 0 ? true : undefined));
  }

  beforeAll(async () => {
    plane = await ControlPlane.start('path' in found ? found.path : '');
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    await plane.call('POST', '/api/v1/namespaces', { metadata: { name: 'restricted', labels } });
    await plane.call('POST', '/api/v1/namespaces/restricted/serviceaccounts', { metadata: { name: 'default' } });
    // A dry run doesn't create the chart's namespace for pods, which the objects in that namespace need.
    await plane.call('POST', '/api/v1/namespaces', { metadata: { name: 'jobs' } });
    await plane.call('POST', '/api/v1/namespaces', { metadata: { name: 'shop' } });
    await defineKind('cert-manager.io', 'v1', 'Issuer');
    await defineKind('cert-manager.io', 'v1', 'Certificate');
    await defineKind('monitoring.coreos.com', 'v1', 'ServiceMonitor');
    await defineKind('keda.sh', 'v1alpha1', 'ScaledObject');
  });
  afterAll(() => plane.stop());

  it('has the version of Synod, and passes Helm’s lint', async () => {
    const { version } = JSON.parse(readFileSync(join(ROOT, 'tools/e2e/package.json'), 'utf8')) as { version: string };
    expect(readFileSync(join(ROOT, CHART, 'Chart.yaml'), 'utf8')).toContain(`\nappVersion: ${version}\n`);
    expect(await plane.run('helm', ['lint', '--strict', CHART])).toMatchObject({ status: 0 });
    expect(await plane.run('helm', ['lint', '--strict', CHART, '--set=pods.enabled=true'])).toMatchObject({
      status: 0,
    });
  });

  it.each([
    ['default values', '', 'synod'],
    ['the longest name', '', 'a'.repeat(29)],
    ['every setting of the pods', CUSTOMIZED, 'synod'],
    ['launchers and the longest name', PODS, 'a'.repeat(29)],
    ['every setting of the launchers', `${PODS},${CUSTOMIZED},${CUSTOMIZED_PODS}`, 'synod'],
  ])('is accepted in a strict dry run with %s', async (_, settings, release) => {
    const kinds = (await accepted(settings, release)).map(({ kind }) => kind);
    expect(kinds).toEqual(expect.arrayContaining(['StatefulSet', 'PodDisruptionBudget', 'Deployment', 'CronJob']));
  });

  it('the dry run refuses a misspelt field', async () => {
    const result = await dryRun((await template('')).stdout.replace('readinessProbe', 'readynessProbe'));
    expect(result.stderr).toContain('unknown field');
    expect(result.status).toBe(1);
  });

  it('the level `restricted` admits coordinators and the certificates’ Job, but not as root', async () => {
    const objects = await accepted('');
    for (const kind of ['StatefulSet', 'Job']) {
      await expect(admitPod(objects, kind)).resolves.toMatchObject({ kind: 'Pod' });
      await expect(admitPod(objects, kind, { securityContext: { runAsUser: 0 } })).rejects.toThrow(
        'violates PodSecurity',
      );
    }
  });

  it('agents meet the level `baseline`, and `restricted` only without root', async () => {
    const refusal = await admitPod(await accepted(''), 'Deployment').catch((error: Error) => error.message);
    expect(refusal).toContain('violates PodSecurity');
    await admitPod(await accepted('agents.runAsRoot=false'), 'Deployment');
    const labels = { 'pod-security.kubernetes.io/warn': 'baseline' };
    await plane.call('PATCH', '/api/v1/namespaces/restricted', { metadata: { labels } });
    expect(await dryRun((await template('')).stdout)).toMatchObject({ status: 0, stderr: '' });
  });

  it('with platformUser no pod names a user or a group, and all pods meet the level `restricted`', async () => {
    const objects = await accepted('platformUser=true');
    expect(JSON.stringify(objects)).not.toMatch(/"(runAsUser|runAsGroup|fsGroup)"/);
    for (const kind of ['StatefulSet', 'Deployment', 'Job']) {
      await expect(admitPod(objects, kind)).resolves.toMatchObject({ kind: 'Pod' });
    }
  });

  it.each(['', 'platformUser=null'])(
    'with "%s", coordinators keep the user that owns released volumes',
    async (settings) => {
      const coordinators = (await accepted(settings)).find(({ kind }) => kind === 'StatefulSet');
      expect(coordinators?.spec.template?.spec.securityContext).toMatchObject({
        runAsUser: 1000,
        runAsGroup: 1000,
        fsGroup: 1000,
      });
    },
  );

  it('cert-manager is asked for the Secrets that the pods mount, with the pods’ identities', async () => {
    const objects = await accepted('tls.source=cert-manager');
    const mounted = objects.flatMap(({ spec }) => spec?.template?.spec.volumes?.map(({ secret }) => secret) ?? []);
    for (const role of ['coordinator', 'agent']) {
      const secretName = `synod-${role}-tls`;
      expect(mounted).toContainEqual(expect.objectContaining({ secretName }));
      expect(objects.find(({ spec }) => spec?.['secretName'] === secretName)?.spec).toMatchObject({
        uris: [`synod://${role}/synod-${role}-*`],
        issuerRef: { name: 'synod-ca' },
      });
    }
    const jobs = objects.filter(({ kind }) => kind === 'Job');
    expect(jobs.map(({ metadata }) => metadata.name)).toEqual(['synod-secrets-key']);
  });

  it('renders no key for named secrets, so that no rendering can replace it', async () => {
    const { stdout } = await template('');
    expect(stdout).not.toMatch(/^kind: Secret$/m);
    expect((await template('')).stdout).toBe(stdout);
  });

  it.each([
    ['', true, true],
    ['secretsKey=null', true, true],
    ['secretsKey.source=existing', false, true],
    ['secretsKey.source=none', false, false],
  ])(
    'with "%s", a Job creates the key for named secrets: %s; coordinators mount it: %s',
    async (settings, creates, mounts) => {
      const objects = await accepted(settings);
      const mounting = objects.filter(({ spec }) =>
        spec?.template?.spec.volumes?.some(({ secret }) => secret?.secretName === 'synod-secrets-key'),
      );
      expect(mounting.map(({ kind }) => kind)).toEqual(mounts ? ['StatefulSet'] : []);
      expect(objects.some(({ kind, metadata }) => kind === 'Job' && metadata.name === 'synod-secrets-key')).toBe(
        creates,
      );
    },
  );

  it('gives the value store and its credentials to the coordinators, and to no other pod', async () => {
    const objects = await accepted('valueStore.location=s3://jobs/synod,valueStore.existingSecret=bucket-login');
    const withStore = objects.filter((object) => /--value-store|bucket-login/.test(JSON.stringify(object)));
    expect(withStore.map(({ metadata }) => metadata.name)).toEqual(['synod-coordinator']);
    expect(withStore[0]?.spec.template?.spec.containers[0]).toMatchObject({
      args: expect.arrayContaining(['--value-store=s3://jobs/synod']) as string[],
      envFrom: [{ secretRef: { name: 'bucket-login' } }],
    });
  });

  it.each([
    ['', 'default'],
    ['coordinators.serviceAccountName=own', 'own'],
  ])('with sso.enabled and "%s", coordinators get the token listener and the account %s', async (settings, account) => {
    const objects = await accepted(`sso.enabled=true,${settings}`);
    const podOf = (kind: string) => objects.find((object) => object.kind === kind)?.spec.template?.spec;
    expect(podOf('StatefulSet')).toMatchObject({ serviceAccountName: account, automountServiceAccountToken: true });
    expect(podOf('StatefulSet')?.containers[0].args).toContain('--token-listen=[::]:7701');
    expect(podOf('StatefulSet')?.containers[0].ports).toContainEqual(
      expect.objectContaining({ name: 'grpc-token', containerPort: 7701 }),
    );
    const port: unknown = expect.objectContaining({ port: 7701, targetPort: 'grpc-token' });
    const services = objects.filter(({ kind }) => kind === 'Service');
    expect(services.map(({ spec }) => spec['ports'])).toEqual(Array(2).fill(expect.arrayContaining([port])));
    expect(podOf('Deployment')).toMatchObject({ automountServiceAccountToken: false });
    await expect(admitPod(objects, 'StatefulSet')).resolves.toMatchObject({ kind: 'Pod' });
  });

  it.each(['', 'sso=null', 'pods=null'])(
    'with "%s", coordinators have no token listener and no account token',
    async (settings) => {
      const objects = await accepted(settings);
      expect(JSON.stringify(objects)).not.toMatch(/token-listen|grpc-token/);
      const coordinators = objects.find(({ kind }) => kind === 'StatefulSet');
      expect(coordinators?.spec.template?.spec).toMatchObject({ automountServiceAccountToken: false });
    },
  );

  it('pods.enabled creates a namespace with the level `restricted`, which an uninstall keeps', async () => {
    const flags = ['--set=pods.enabled=true', '--show-only=templates/pod-namespace.yaml'];
    const namespace = (await templateWith('{}', CHART, ...flags)).stdout.split('\n---\n')[0] ?? '';
    expect(JSON.parse((await dryRun(namespace)).stdout)).toMatchObject({
      kind: 'Namespace',
      metadata: {
        name: 'restricted-pods',
        labels: { 'pod-security.kubernetes.io/enforce': 'restricted' },
        annotations: { 'helm.sh/resource-policy': 'keep' },
      },
    });
  });

  it('launchers meet the level `restricted`, and have rights only in the namespace of the pods', async () => {
    const objects = await accepted(PODS);
    await expect(admitPod(launchersIn(objects), 'StatefulSet')).resolves.toMatchObject({ kind: 'Pod' });
    const bindings = objects.filter((it) => it.kind.endsWith('Binding') && JSON.stringify(it).includes('launcher'));
    expect(bindings).toMatchObject([{ kind: 'RoleBinding', metadata: { namespace: 'jobs' } }]);
  });

  it('a template’s namespace gets the launchers’ role and its binding once, and nothing else', async () => {
    const others = 'pods.templates.mail.queues={shop},pods.templates.mail.namespace=shop';
    const objects = await accepted(`${PODS},${IN_SHOP},${others},pods.templates.default.namespace=jobs`);
    const objectsIn = (name: string) => objects.filter(({ metadata }) => metadata.namespace === name);
    expect(objectsIn('jobs').map(({ kind }) => kind)).toEqual(['Role', 'RoleBinding']);
    const rulesFor = (namespace: string) => [
      { resources: ['pods'], verbs: ['create', 'list', 'watch', 'delete'] },
      { resources: ['secrets'], verbs: ['create'] },
      { resources: ['namespaces'], resourceNames: [namespace], verbs: ['get'] },
    ];
    expect(objectsIn('jobs')[0]?.rules).toMatchObject(rulesFor('jobs'));
    expect(objectsIn('shop')).toMatchObject([
      { kind: 'Role', metadata: { name: 'synod-launcher.restricted' }, rules: rulesFor('shop') },
      {
        kind: 'RoleBinding',
        roleRef: { kind: 'Role', name: 'synod-launcher.restricted' },
        subjects: [{ kind: 'ServiceAccount', name: 'synod-launcher', namespace: 'restricted' }],
      },
    ]);
    expect(objects.filter(({ metadata }) => metadata.namespace === undefined)).toEqual([]);
    expect(podTemplatesIn(objects)).toMatchObject({ report: { queues: ['shop'], namespace: 'shop' } });
  });

  it('creates no namespace for a template', async () => {
    const { stdout } = await template(`pods.enabled=true,${IN_SHOP}`);
    expect(stdout.match(/^kind: Namespace\n.*\n.*/gm)).toEqual([expect.stringContaining('restricted-pods')]);
  });

  it('pods are sent to the token listener of each coordinator, which gets no account token for that', async () => {
    const objects = await accepted(PODS);
    const members = objects.find(({ metadata }) => metadata.name === 'synod-members');
    expect(members?.data?.['tokenAddresses']?.split(',')).toEqual(
      [0, 1, 2].map((index) => `synod-coordinator-${index}.synod-coordinator.restricted.svc.cluster.local:7701`),
    );
    const coordinator = objects.find(({ kind }) => kind === 'StatefulSet')?.spec.template?.spec;
    expect(coordinator?.containers[0].args).toContain('--token-listen=[::]:7701');
    expect(coordinator).toMatchObject({ automountServiceAccountToken: false });
  });

  it('the kubelet probes the port at which launchers listen, and Prometheus scrapes it', async () => {
    const objects = await accepted(`${PODS},${MONITORED},serviceMonitor.labels.release=prometheus`);
    const [launchers] = launchersIn(objects);
    expect(launchers?.spec.template?.spec.containers[0]).toMatchObject({
      args: expect.arrayContaining(['--http-listen=[::]:7501']) as string[],
      ports: [{ name: 'http', containerPort: 7501 }],
      livenessProbe: { httpGet: { path: '/healthz', port: 'http' } },
      readinessProbe: { httpGet: { path: '/readyz', port: 'http' } },
    });
    const { matchLabels } = launchers?.spec['selector'] as { matchLabels: object };
    expect(objects.findLast(({ kind }) => kind === 'ServiceMonitor')).toMatchObject({
      metadata: { labels: { release: 'prometheus' } },
      spec: { selector: { matchLabels }, endpoints: [{ port: 'http', honorLabels: true }] },
    });
    expect(
      objects.find(({ kind, metadata }) => kind === 'Service' && metadata.name === launchers?.spec['serviceName']),
    ).toMatchObject({
      metadata: { labels: matchLabels },
      spec: { selector: matchLabels, ports: [{ name: 'http', targetPort: 'http' }] },
    });
  });

  it('a change to a pod template restarts the launchers', async () => {
    const podOf = async (settings: string) => launchersIn(await accepted(`${PODS},${settings}`))[0]?.spec.template;
    expect(await podOf('pods.replicas=1')).toEqual(await podOf(''));
    expect(await podOf('pods.templates.default.spec.priorityClassName=low')).not.toEqual(await podOf(''));
  });

  it('pod templates follow platformUser and image.pullSecrets, unless they have their own settings', async () => {
    const own = 'pods.templates.own.queues={a},pods.templates.own.spec.securityContext.runAsUser=7';
    const objects = await accepted(`${PODS},${own},platformUser=true,image.pullSecrets[0].name=login`);
    const imagePullSecrets = [{ name: 'login' }];
    const securityContext = { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } };
    expect(podTemplatesIn(objects)).toEqual({
      default: { spec: { imagePullSecrets, securityContext } },
      own: { queues: ['a'], spec: { imagePullSecrets, securityContext: { runAsUser: 7 } } },
    });
  });

  it('image.pullSecrets joins a template’s own list in any namespace, and empty settings stay empty', async () => {
    const templates = {
      own: { queues: ['a'], namespace: 'shop', spec: { imagePullSecrets: [{ name: 'own' }] } },
      same: { queues: ['a'], spec: { imagePullSecrets: [{ name: 'login' }] } },
      empty: { queues: ['a'], namespace: 'shop', spec: { imagePullSecrets: [], securityContext: {} } },
    };
    const values = JSON.stringify({ image: { pullSecrets: [{ name: 'login' }] }, pods: { templates } });
    const { stdout } = await templateWith(values, CHART, `--set=${PODS}`);
    expect(podTemplatesIn(parseAllDocuments(stdout).map((document) => document.toJS() as Rendered))).toEqual({
      ...templates,
      own: { ...templates.own, spec: { imagePullSecrets: [{ name: 'own' }, { name: 'login' }] } },
      default: { spec: { imagePullSecrets: [{ name: 'login' }] } },
    });
  });

  it('pods.enabled is enough with the reused values of a chart that had no `pods`', async () => {
    const absent = ['templates', 'replicas', 'capacity', 'startTimeout', 'labels', 'launcher'];
    const objects = await accepted([PODS, ...absent.map((key) => `pods.${key}=null`)].join(','));
    expect(launchersIn(objects)).toMatchObject([{ spec: { replicas: 2 } }]);
    expect(podTemplatesIn(objects)).toEqual({ default: {} });
  });

  it('KEDA, and not the chart, sets the number of agents when autoscaling is on', async () => {
    const { stdout } = await template(`${MONITORED},${SCALED},agents.replicas=77`);
    expect(stdout).not.toContain('replicas: 77');
    expect(stdout).toContain('synod_queue_startable_jobs{namespace="restricted",service="synod-coordinator",');
    expect(await dryRun(stdout)).toMatchObject({ status: 0 });
  });

  it("every selector of KEDA's query names the cluster, if the values give one", async () => {
    const { stdout } = await template(`${MONITORED},${SCALED},agents.autoscaling.cluster=eu`);
    const selector = expect.stringContaining('{cluster="eu",namespace="restricted",') as string;
    expect(stdout.match(/synod_\w+\{.*\}/g)).toEqual([selector, selector, selector]);
  });

  it('a parent chart enables it, and its global values change no image', async () => {
    const values = '{ synod: { enabled: true }, global: { imageRegistry: mirror } }';
    const { stdout } = await templateWith(values, parentChart('synod'));
    expect(stdout).toContain('image: "synod-coordinator:');
    expect(await dryRun(stdout)).toMatchObject({ status: 0 });
  });

  it.each(['synod', 'global'])('a parent chart disables it with %s.enabled', async (key) => {
    const disabled = await templateWith(`${key}: { enabled: false }`, parentChart('synod'));
    expect(disabled.status).toBe(0);
    expect(disabled.stdout).not.toContain('kind:');
  });

  it('an alias changes no name and no selector, so an installed cluster keeps its volumes', async () => {
    const render = async (alias: string) =>
      (await templateWith('{}', parentChart(alias))).stdout.replace(/(# Source|helm\.sh\/chart): .*/g, '');
    const aliased = await render('jobs');
    expect(aliased).toContain('name: shop-synod-coordinator');
    expect(aliased).toBe(await render('synod'));
  });

  it('two aliases in one parent chart need nameOverride, and then share no name and no selector', async () => {
    const parent = parentChart('jobs', 'nightly');
    expect((await templateWith('{}', parent)).stderr).toContain('set nameOverride');

    const result = await dryRun((await templateWith('nightly: { nameOverride: nightly }', parent)).stdout);
    expect(result).toMatchObject({ status: 0 });
    const objects = result.stdout.split(/^(?=\{)/m).map((text) => JSON.parse(text) as Rendered);
    expect(new Set(objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`)).size).toBe(objects.length);
    const selectors = objects.filter(({ kind }) => kind === 'StatefulSet').map(({ spec }) => spec['selector']);
    expect(selectors).toHaveLength(2);
    expect(selectors[0]).not.toEqual(selectors[1]);
  });

  it('shows the number that YAML has made of an unquoted tag', async () => {
    const { stdout } = await templateWith('image: { tag: 12.0 }');
    expect(stdout).toContain('# image.tag was read as the number 12.');
    expect(await dryRun(stdout)).toMatchObject({ status: 0 });
  });

  it.each([
    ['20261229', '20261229'],
    ['202612290930', '202612290930'],
    ['42', '42'],
    ['"1.10"', '1.10'],
  ])('the tag %s in a values file reaches the images unchanged', async (written, tag) => {
    expect((await templateWith(`image: { tag: ${written} }`)).stdout).toContain(`"synod-coordinator:${tag}"`);
  });

  it.each(['0', '7', '1.10', '20261229'])(
    'the tag %s on the command line reaches the images unchanged',
    async (tag) => {
      expect((await template(`image.tag=${tag}`)).stdout).toContain(`"synod-coordinator:${tag}"`);
    },
  );

  it.each(['1.10', '2.0', '12345678901234567890'])('refuses the tag %s, whose spelling YAML loses', async (tag) => {
    expect((await templateWith(`image: { tag: ${tag} }`)).stderr).toContain('put it in quotes');
  });

  it.each([
    ['', '2Gi'],
    ['agents.resources.requests.memory=256Mi', '2Gi'],
    ['agents.resources.requests.memory=2.5Gi,agents.resources.limits.cpu=2', '2560Mi'],
    ['agents.resources.requests.memory=8000000000', '8G'],
    ['agents.resources.limits.memory=1Gi', '1Gi'],
    ['agents.resources=null', '2Gi'],
  ])('with "%s", agents have a memory limit of %s, and stay below it', async (settings, limit) => {
    const agents = (await accepted(settings)).find(({ kind }) => kind === 'Deployment');
    expect(agents?.spec.template?.spec.containers[0]).toMatchObject({
      resources: { limits: { memory: limit } },
      env: expect.arrayContaining([{ name: 'SYNOD_MAX_MEMORY_PERCENT', value: '90' }]) as unknown,
    });
  });

  it.each([
    ['', '6720Mi'],
    ['agents.resources=null,agents.extraArgs=null', '6720Mi'],
    ['agents.capacity=1', '6288Mi'],
    ['agents.capacity=10000', '8448Mi'],
    ['agents.extraArgs={--cache-bytes=0,--keep-bytes,1.5 GB,--output-bytes=8m}', '1608Mi'],
    ['agents.extraEnv[0].name=SYNOD_CACHE_BYTES,agents.extraEnv[0].value=1Gi', '2624Mi'],
    ['agents.resources.requests.ephemeral-storage=0', '0'],
    ['agents.resources.limits.ephemeral-storage=5Gi', '5Gi'],
  ])('with "%s", an agent requests %s of ephemeral storage', async (settings, request) => {
    const pod = await admitPod(await accepted(`agents.runAsRoot=false,${settings}`), 'Deployment');
    expect(pod).toMatchObject({
      spec: { containers: [{ resources: { requests: { 'ephemeral-storage': request } } }] },
    });
  });

  it.each([
    ['', '5Gi'],
    ['agents.extraEnv[0].name=SYNOD_CACHE_BYTES,agents.extraEnv[0].value=1Gi', '1Gi'],
  ])('with "%s", an agent is told once that its cache has %s', async (settings, size) => {
    const { stdout } = await template(settings);
    expect([...stdout.matchAll(/name: SYNOD_CACHE_BYTES\s+value: (.*)/g)].map(([, value]) => value)).toEqual([size]);
  });

  it.each([
    ['', []],
    ['agents.extraEnv[0].name=A,agents.extraEnv[0].value=1,agents.keepEnv={AWS_*}', ['"A,AWS_*"']],
    ['agents.extraEnv[0].name=A,agents.extraEnv[0].value=1,agents.keepEnv=null', ['"A"']],
    ['agents.extraEnv[0].name=SYNOD_KEEP_ENV,agents.extraEnv[0].value=B', ['B']],
  ])('with "%s", an agent is told to pass the variables %j on to its jobs', async (settings, names) => {
    const { status, stdout } = await template(settings);
    expect(status).toBe(0);
    expect([...stdout.matchAll(/name: SYNOD_KEEP_ENV\s+value: (.*)/g)].map(([, value]) => value)).toEqual(names);
  });

  it('computes the request for ephemeral storage from the agent’s real defaults', async () => {
    const reference = readFileSync(join(ROOT, 'docs/reference/configuration.md'), 'utf8');
    const rows = reference.matchAll(/^\| `(--(?:keep|output)-bytes) [^|]+\|[^|]+\| `(\w+)`/gm);
    const flags = [...rows].map(([, flag, size]) => `${flag}=${size}`);
    expect(flags).toHaveLength(2);
    const request = /ephemeral-storage: .*/.exec((await template('')).stdout)?.[0];
    expect((await template(`agents.extraArgs={${flags.join(',')}}`)).stdout).toContain(request);
  });

  it('the proxy settings in the manual reach coordinators and agents', async () => {
    const blocks = snippetsOf(readFileSync(join(ROOT, 'docs/operating/kubernetes.md'), 'utf8'));
    const { stdout } = await templateWith(blocks.find(({ heading }) => heading === 'Networks')?.text ?? '');
    expect(stdout.match(/name: SYNOD_OUTBOUND_PROXY/g)).toHaveLength(2);
    expect(await dryRun(stdout)).toMatchObject({ status: 0 });
  });

  it.each([
    ['enabled=false', 'condition: synod.enabled'],
    ['coordinators.replicas=2', 'replicas'],
    ['agents.replica=2', 'replica'],
    ['agents.drainSeconds=7200', 'drainSeconds'],
    ['pods.enabled=true,pods.namespace=restricted', 'controls Synod'],
    [`${PODS},${IN_SHOP},pods.templates.report.namespace=restricted`, 'pods.templates.report.namespace must not be'],
    [`${PODS},pods.templates.default.namespace=restricted`, 'controls Synod'],
    ['pods.templates.default.namespace=Shop', 'namespace'],
    ['pods.templates.default.namespace=', 'namespace'],
    ['pods.templates.gpu.spec.priorityClassName=high', 'queues'],
    ['pods.templates.default.nodeSelector.a=b', 'nodeSelector'],
    ['serviceMonitor.enabled=true', 'tokenSecret'],
    [SCALED, 'serviceMonitor'],
    [`${MONITORED},agents.autoscaling.enabled=true`, 'prometheusUrl'],
  ])('refuses %s', async (settings, named) => {
    const result = await template(settings);
    expect(result.stderr).toContain(named);
    expect(result.status).toBe(1);
  });
});
