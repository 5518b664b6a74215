import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './processes.js';

/**
 * The documentation pages whose code blocks are run as tests, keyed by the spec file that runs them. `snippets.spec.ts`
 * checks that every page with runnable code is listed.
 */
export const FOLLOWED = {
  'manual/packages.spec.ts': ['README.md', 'docs/using/quick-start.md', 'docs/using/start-typescript.md'],
  'manual/guides.release.spec.ts': [
    'docs/reference/http.md',
    'libs/client/README.md',
    'docs/using/from-cron.md',
    'docs/using/from-cronjobs.md',
    'docs/using/from-airflow.md',
    'docs/using/from-bullmq.md',
    'docs/using/porting-processors.md',
    'docs/using/schedules.md',
    'docs/using/webhooks.md',
    'docs/using/notifications.md',
    'docs/using/queues.md',
    'docs/using/scripts.md',
    'docs/using/unique-jobs.md',
    'docs/using/handler-retries.md',
    'docs/using/clients.md',
    'docs/using/durable-steps.md',
    'docs/using/messages.md',
    'docs/using/large-values.md',
    'docs/using/parameters.md',
    'docs/using/files.md',
    'docs/using/placement.md',
    'docs/reference/queues.md',
    'docs/reference/durable-steps.md',
    'docs/reference/bullmq.md',
    'apps/cli/README.md',
  ],
  'cli/apply.spec.ts': ['docs/using/apply.md'],
  'manual/workflow-files.release.spec.ts': [
    'docs/using/workflows.md',
    'docs/using/nested-workflows.md',
    'docs/using/waiting-for-runs.md',
    'docs/using/workflow-failures.md',
    'docs/using/arrays.md',
  ],
  'containers/jobs.spec.ts': ['docs/using/containers.md'],
  'manual/airflow.release.spec.ts': ['examples/uv-and-dbt/README.md'],
  'manual/pipelines-example.release.spec.ts': ['examples/pipelines/README.md'],
  'manual/pipeline.release.spec.ts': ['docs/using/pipeline.md'],
  'manual/troubleshooting.release.spec.ts': ['docs/operating/troubleshooting.md'],
  'packaging/deployment.release.spec.ts': [
    'docs/operating/deployment.md',
    'docs/operating/disaster.md',
    'docs/operating/upgrade.md',
  ],
  'manual/python.spec.ts': [
    'docs/using/start-python.md',
    'docs/using/python.md',
    'docs/using/python-worker.md',
    'docs/using/python-client.md',
    'docs/using/porting-tasks.md',
    'docs/using/from-celery.md',
    'docs/using/fair-share.md',
  ],
} as const;

/** The paths of all user documentation, relative to the repository's root. */
export function pages(): readonly string[] {
  const markdownIn = (folder: string) =>
    readdirSync(join(ROOT, folder))
      .filter((name) => name.endsWith('.md'))
      .map((name) => join(folder, name));
  const apps = readdirSync(join(ROOT, 'apps')).map((app) => `apps/${app}/README.md`);
  const examples = ['examples/README.md', 'examples/pipelines/README.md', 'examples/uv-and-dbt/README.md'];
  const all = ['README.md', 'CONTRIBUTING.md', ...examples, 'libs/client/README.md', ...apps];
  const manual = ['docs/using', 'docs/operating', 'docs/reference', 'docs/internals'].flatMap(markdownIn);
  return [...all, ...manual].filter((page) => existsSync(join(ROOT, page)));
}
