import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { busyboxImage } from '../harness/kubernetes/bare-images.js';
import type { Metadata } from '../harness/kubernetes/objects.js';
import { fileOf, snippetsOf } from '../harness/snippets.js';
import { ROOT, untilPasses } from '../index.js';
import { podsMissing, startPodCluster } from './pod-cluster.js';
import type { PodCluster } from './pod-cluster.js';
import { inPod, PodJobs } from './pod-jobs.js';
import { API, NAMESPACE } from './pod-namespace.js';
import { BUSYBOX } from './templates.js';

const GUIDE = snippetsOf(readFileSync(join(ROOT, 'docs/operating/pods.md'), 'utf8'));
const describeWithPods = podsMissing === undefined ? describe : describe.skip;

function fileInGuide(name: string): string {
  return GUIDE.find((snippet) => fileOf(snippet) === name)?.text ?? '';
}

describeWithPods('the guide to jobs in pods, with the chart’s roles and templates, and without a value store', () => {
  let pods: PodCluster;
  let jobs: PodJobs;

  async function run(program: 'helm' | 'kubectl', args: readonly string[], stdin?: string): Promise<string> {
    const result = await pods.plane.run(program, args, stdin);
    expect(result).toMatchObject({ status: 0 });
    return result.stdout;
  }

  /** Starts a launcher with the service account, the roles and the templates that the chart renders for these values. */
  async function startLauncher(id: string, values: string): Promise<void> {
    const template = ['template', 'synod', 'deploy/helm/synod', '--namespace=synod', '--values=-'];
    const settings = `--set=pods.enabled=true,pods.namespace=${NAMESPACE},pods.replicas=0`;
    const render = (file: string) => run('helm', [...template, settings, `--show-only=templates/${file}`], values);
    await run('kubectl', ['apply', '-f=-'], await render('launcher-roles.yaml'));
    await run('kubectl', ['apply', '-f=-'], await render('launchers.yaml'));
    const token = await run('kubectl', ['create', 'token', 'synod-launcher', '--namespace=synod']);
    writeFileSync(join(pods.accountDirectory, 'token'), token);
    const getTemplates = ['get', 'configmap/synod-launcher', String.raw`-o=jsonpath={.data.templates\.json}`];
    const templates = await run('kubectl', [...getTemplates, '--namespace=synod']);
    await pods.startLauncher(id, [], JSON.parse(templates) as object);
  }

  beforeAll(async () => {
    pods = await startPodCluster({ hasValueStore: false });
    jobs = new PodJobs(pods);
    await run('kubectl', ['create', 'namespace', 'synod']);
  });
  afterAll(() => pods.stop());

  /** Adds an image in which a shell script stands in for a program. */
  function addImage(name: string, program: string, script: string): void {
    const file = join(pods.cluster.directory, program);
    writeFileSync(file, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    const busybox = busyboxImage(pods.busybox);
    pods.images.set(name, { ...busybox, mounts: { ...busybox.mounts, [`/bin/${program}`]: file } });
  }

  it('its schedule passes rows from one pod to another, which gets the Secret of its template', async () => {
    const { cluster, plane, node } = pods;
    addImage('python:3.13-slim', 'python', 'exec sh "$@"');
    addImage('postgres:17', 'psql', String.raw`printf '%s\n' "$PGUSER:$PGPASSWORD@$PGHOST" "$2"; cat`);
    node.labels.set('pool', 'batch');
    await plane.call('POST', `${API}/serviceaccounts`, { metadata: { name: 'warehouse-writer' } });
    await plane.call('POST', `${API}/secrets`, {
      metadata: { name: 'warehouse-login' },
      stringData: { password: 'sesame' },
    });
    await startLauncher('l1', fileInGuide('values.yaml'));
    const jobFile = join(cluster.directory, 'nightly.yaml');
    writeFileSync(jobFile, fileInGuide('nightly.yaml'));
    writeFileSync(join(cluster.directory, 'extract.py'), 'echo CHF,0.93 > "$SYNOD_RESULT"\n');

    expect(await pods.cli('apply', jobFile)).toMatchObject({ status: 0 });
    const triggered = await pods.cli('schedule', 'trigger', 'nightly');
    expect(triggered).toMatchObject({ status: 0 });
    const jobId = triggered.stdout.trim();
    expect(await jobs.ended(jobId)).toMatchObject({ state: 'succeeded' });
    expect((await jobs.stdoutOf(`${jobId}.load`)).trimEnd().split('\n')).toEqual([
      'etl:sesame@warehouse.data',
      String.raw`\copy rates from pstdin csv`,
      'CHF,0.93',
    ]);
  });

  it('a job reads a Secret in an application’s namespace, and leaves everything there as it was', async () => {
    const shop = '/api/v1/namespaces/shop';
    await run('kubectl', ['create', 'namespace', 'shop']);
    await pods.plane.call('POST', `${shop}/secrets`, {
      metadata: { name: 'shop-database' },
      stringData: { url: 'postgres://shop' },
    });
    // The application's pod has even the label by which launchers find their own.
    const ownPod = {
      metadata: { name: 'web', labels: { 'app.kubernetes.io/managed-by': 'synod' } },
      spec: { nodeSelector: { pool: 'web' }, containers: [{ name: 'job', image: BUSYBOX }] },
    };
    await untilPasses('the default service account', () => pods.plane.call('POST', `${shop}/pods`, ownPod));
    const objectsInShop = async () => {
      const list = await run('kubectl', ['get', 'pods,secrets', '--namespace=shop', '-o=json']);
      const { items } = JSON.parse(list) as { items: { metadata: Metadata }[] };
      return items.map(({ metadata }) => [metadata.name, metadata.uid, metadata.deletionTimestamp]);
    };
    const before = await objectsInShop();
    await startLauncher('l2', GUIDE.find(({ heading }) => heading === "In an application's namespace")?.text ?? '');

    const job = await jobs.run({ queue: 'shop', exec: inPod('echo "$DATABASE_URL"', { podTemplate: 'shop-report' }) });
    expect([job.state, await jobs.stdoutOf(job.jobId)]).toEqual(['succeeded', 'postgres://shop\n']);
    await untilPasses('the deletion of the job’s pod', async () => expect(await objectsInShop()).toEqual(before));
  });
});
