import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { createWorkDirectory } from '../harness/work-directory.js';
import { until } from '../index.js';
import type { PodCluster } from './pod-cluster.js';
import { PodJobs } from './pod-jobs.js';
import { grantLauncherRights } from './pod-namespace.js';
import { BUSYBOX } from './templates.js';

interface Named {
  name: string;
}

interface Container extends Named {
  env?: Named[];
  volumeMounts?: Named[];
  resources: object;
}

interface Pod {
  metadata: { namespace: string; labels?: Record<string, string>; annotations?: object };
  spec: { containers: [Container]; initContainers?: Container[]; volumes?: Named[] };
}

const LABELS_OF_CONTROLLERS = /^(?:synod\/|app\.kubernetes\.io\/managed-by$)|(?:job-name|controller-uid)$/;

const CRON_JOB = `
apiVersion: batch/v1
kind: CronJob
metadata: { name: daily, namespace: reports }
spec:
  schedule: 0 3 1 1 *
  jobTemplate:
    spec:
      template:
        metadata: { labels: { app: report }, annotations: { example.org/audit: 'on' } }
        spec:
          restartPolicy: OnFailure
          securityContext: { runAsUser: 2000, runAsGroup: 2000 }
          tolerations: [{ key: batch, operator: Exists }]
          volumes: [{ name: scratch, emptyDir: {} }]
          containers:
            - name: main
              image: ${BUSYBOX}
              command: [sh, -c, 'echo "$(REGION) $REGION $(id -u) $(pwd)" ''$$(REGION)''']
              workingDir: /
              env: [{ name: REGION, value: north }]
              volumeMounts: [{ name: scratch, mountPath: /scratch }]
              resources: { requests: { cpu: 250m, memory: 64Mi }, limits: { memory: 128Mi } }
`;

/** Imports a CronJob as the API server prints it, runs both it and its schedule once, and compares the two pods. */
export async function checkImportedCronJob(pods: PodCluster): Promise<void> {
  await createApplicationNamespace(pods, 'reports');
  await kubectl(pods, ['apply', '-f', '-'], CRON_JOB);
  const stdin = await kubectl(pods, ['get', 'cronjobs', '-A', '-o', 'yaml', '--show-managed-fields']);
  const folder = createWorkDirectory('synod-cronjobs-');
  expect(await pods.cluster.cli(['import', 'cronjobs', '-', '--out', folder], { stdin })).toMatchObject({ status: 0 });
  const values = parse(readFileSync(join(folder, 'values.yaml'), 'utf8')) as { pods: { templates: object } };
  await pods.startLauncher('imported', [], values.pods.templates);
  try {
    expect(await pods.cli('apply', join(folder, 'jobs.yaml'))).toMatchObject({ status: 0 });
    expect(await pods.cluster.client.schedules.get('reports.daily')).toMatchObject({ paused: true });
    await kubectl(pods, ['create', 'job', 'daily', '--from=cronjob/daily', '-n', 'reports']);
    const jobId = (await pods.cli('schedule', 'trigger', 'reports.daily')).stdout.trim();
    const ours = await podWithLabel(pods, 'synod/job', jobId);
    const original = await podWithLabel(pods, 'job-name', 'daily');

    expect(withoutAdditions(ours)).toEqual(withoutAdditions(original));
    expect(ours.spec).toMatchObject({ automountServiceAccountToken: true, terminationGracePeriodSeconds: 40 });
    expect(ours.spec.containers[0].resources).toEqual({
      requests: { cpu: '350m', memory: '176Mi' },
      limits: { memory: '240Mi' },
    });
    const jobs = new PodJobs(pods);
    expect(await jobs.ended(jobId)).toMatchObject({ state: 'succeeded' });
    expect(await jobs.stdoutOf(jobId)).toBe('north north 2000 / $(REGION)\n');
    await until("the deletion of the job's pod", async () => {
      const listed = await kubectl(pods, ['get', 'pods', '-n', 'reports', '-l', 'synod/job', '-o', 'name']);
      return listed === '' || undefined;
    });
  } finally {
    await pods.cluster.process('imported').end('SIGTERM');
    await kubectl(pods, ['delete', 'cronjobs,jobs', '--all', '-n', 'reports']);
  }
}

/** Creates a namespace without policies, in which launchers have the same rights as in their own. */
export async function createApplicationNamespace({ plane }: PodCluster, name: string): Promise<void> {
  await plane.call('POST', '/api/v1/namespaces', { metadata: { name } });
  await grantLauncherRights(plane, name);
  await until('the service account', () => plane.call('GET', `/api/v1/namespaces/${name}/serviceaccounts/default`));
}

async function podWithLabel({ node }: PodCluster, label: string, value: string): Promise<Pod> {
  const pod: unknown = await until(`the pod with ${label}=${value}`, () =>
    [...node.seen.values()].find(({ metadata }) => metadata.labels?.[label] === value),
  );
  return pod as Pod;
}

/** Removes from a pod the differences that the reference on importing CronJobs lists. */
export function withoutAdditions({ metadata, spec }: Pod): object {
  const [job, ...sidecars] = spec.containers;
  const isNotSynods = ({ name }: Named) => !/^(?:synod(?:-install|-credential)?$|SYNOD_)/.test(name);
  const kept = (items: Named[] = []) => items.filter(isNotSynods);
  const jobContainer = {
    securityContext: {},
    ...without(job, ['name', 'command', 'args', 'terminationMessagePolicy', 'resources']),
    env: kept(job.env),
    volumeMounts: kept(job.volumeMounts),
  };
  const pod = {
    ...without(spec, ['restartPolicy', 'terminationGracePeriodSeconds', 'automountServiceAccountToken', 'nodeName']),
    namespace: metadata.namespace,
    labels: Object.entries(metadata.labels ?? {}).filter(([key]) => !LABELS_OF_CONTROLLERS.test(key)),
    annotations: metadata.annotations,
    initContainers: kept(spec.initContainers),
    containers: [jobContainer, ...sidecars],
    volumes: kept(spec.volumes),
  };
  // The API server gives the volume with the API token a random name.
  return JSON.parse(JSON.stringify(pod).replaceAll(/kube-api-access-\w+/g, 'kube-api-access')) as object;
}

function without(object: object, keys: readonly string[]): object {
  return Object.fromEntries(Object.entries(object).filter(([key]) => !keys.includes(key)));
}

async function kubectl({ plane }: PodCluster, args: readonly string[], stdin = ''): Promise<string> {
  const result = await plane.run('kubectl', args, stdin);
  expect(result).toMatchObject({ status: 0 });
  return result.stdout;
}
