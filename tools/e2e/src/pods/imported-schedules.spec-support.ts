import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { earlierApps } from '../harness/earlier.js';
import { busyboxImage } from '../harness/kubernetes/bare-images.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { until } from '../index.js';
import { createApplicationNamespace } from './cronjobs.spec-support.js';
import type { PodCluster } from './pod-cluster.js';
import { PodJobs, statesOf } from './pod-jobs.js';
import { BUSYBOX } from './templates.js';

const NAMESPACE = 'billing';
const YEARLY = '0 3 1 1 *';
const NEVER = '0 0 31 2 *';

/** Version 0.7 is the last whose import writes a CronJob with a deadline as a plain job, and not as a workflow. */
const released = earlierApps('d3a5709135f5eb3df7ed876cb468921adbbdfe4d');

function aCronJob(name: string, schedule: string, activeDeadlineSeconds: number, nodeSelector = {}): object {
  const container = {
    name: 'main',
    image: BUSYBOX,
    command: ['sh', '-c', 'echo "${VERSION:-1} $REGION $NODE"'],
    env: [
      { name: 'REGION', value: 'north' },
      { name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
    ],
    resources: { requests: { cpu: '250m', memory: '64Mi' }, limits: { memory: '128Mi' } },
  };
  const pod = {
    restartPolicy: 'Never',
    securityContext: { runAsUser: 2000, runAsGroup: 2000 },
    nodeSelector,
    containers: [container],
  };
  const jobTemplate = { spec: { activeDeadlineSeconds, template: { spec: pod } } };
  return {
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: { name, namespace: NAMESPACE },
    spec: { schedule, concurrencyPolicy: 'Forbid', jobTemplate },
  };
}

/** Adds the tests of how the schedules of imported CronJobs behave. */
export function describeImportedSchedules(clusterOf: () => PodCluster): void {
  describe('the schedules of imported CronJobs', () => {
    let pods: PodCluster;
    let jobs: PodJobs;
    let current: Imported;
    let earlier: Imported | undefined;

    beforeAll(async () => {
      pods = clusterOf();
      jobs = new PodJobs(pods);
      await createApplicationNamespace(pods, NAMESPACE);
      const stuck = aCronJob('stuck', YEARLY, 2, { pool: 'missing' });
      current = await importCronJobs(pods, [stuck, aCronJob('restore', NEVER, 3_600)]);
      // The selector keeps this template apart from those of the current import.
      const invoice = aCronJob('invoice', YEARLY, 3_600, { pool: 'billing' });
      if (released !== undefined) earlier = await importCronJobs(pods, [invoice], released);
      await pods.startLauncher('billing', [], { ...current.templates, ...earlier?.templates });
      await apply(current.jobFile);
    });
    afterAll(() => pods.cluster.process('billing').end('SIGTERM'));

    const apply = async (file: string) => expect(await pods.cli('apply', file)).toMatchObject({ status: 0 });
    const trigger = async (name: string) =>
      (await pods.cluster.client.schedules.trigger(`billing.${name}`)).jobId ?? '';

    it('a run whose pod cannot start fails at its deadline, and the forbidden run then gets its turn', async () => {
      const runs = [await trigger('stuck'), await trigger('stuck')];
      for (const jobId of runs) {
        expect(await jobs.ended(jobId)).toMatchObject({
          state: 'failed',
          parts: { failure: 'it ran longer than 2000 ms' },
        });
      }
      await until('the deletion of their pods', async () => {
        const { items } = await pods.plane.call<{ items: object[] }>('GET', `/api/v1/namespaces/${NAMESPACE}/pods`);
        return items.length === 0 || undefined;
      });
    });

    it('a CronJob that never fires has no times after a resume and an apply, and runs when it is triggered', async () => {
      expect(await pods.cli('schedule', 'resume', 'billing.restore')).toMatchObject({ status: 0 });
      await apply(current.jobFile);
      expect((await pods.cluster.client.schedules.get('billing.restore')).spec.timing).toEqual({ onRequest: true });
      const jobId = await trigger('restore');
      expect(await jobs.ended(jobId)).toMatchObject({ state: 'succeeded' });
      expect(await jobs.stdoutOf(`${jobId}.main`)).toBe('1 north node\n');
    });

    it("an apply alone deploys another image, and variables that override the template's", async () => {
      pods.images.set('images.test/billing:2', busyboxImage(pods.busybox, { VERSION: '2' }));
      const edited = readFileSync(current.jobFile, 'utf8').replaceAll(
        new RegExp(`^( +)image: ${BUSYBOX}$`, 'gm'),
        '$1image: images.test/billing:2\n$1env: { REGION: south, NODE: own }',
      );
      writeFileSync(current.jobFile, edited);
      await apply(current.jobFile);
      const jobId = await trigger('restore');
      expect(await jobs.ended(jobId)).toMatchObject({ state: 'succeeded' });
      expect(await jobs.stdoutOf(`${jobId}.main`)).toBe('2 south own\n');
    });

    (released === undefined ? it.skip : it)('the files that the import of version 0.7 wrote still run', async () => {
      pods.node.labels.set('pool', 'billing');
      await apply(earlier?.jobFile ?? '');
      const job = await jobs.ended(await trigger('invoice'));
      expect([statesOf(job), await jobs.stdoutOf(job.jobId)]).toEqual([['succeeded'], '1 north node\n']);
    });
  });
}

interface Imported {
  readonly jobFile: string;
  readonly templates: object;
}

/** Runs the import of the programs in the folder `apps`, or of this repository's build. */
async function importCronJobs({ cluster }: PodCluster, cronJobs: object[], apps?: string): Promise<Imported> {
  const folder = createWorkDirectory('synod-cronjobs-');
  const options = { stdin: JSON.stringify(cronJobs), ...(apps !== undefined && { apps }) };
  expect(await cluster.cli(['import', 'cronjobs', '-', '--out', folder], options)).toMatchObject({ status: 0 });
  const values = parse(readFileSync(join(folder, 'values.yaml'), 'utf8')) as { pods: { templates: object } };
  return { jobFile: join(folder, 'jobs.yaml'), templates: values.pods.templates };
}
