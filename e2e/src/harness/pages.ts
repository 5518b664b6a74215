import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './processes.js';

/** Pages whose blocks are run, by the spec that follows them. `snippets.spec.ts` holds every page with blocks to run against this. */
export const FOLLOWED = {
  'packages.spec.ts': [
    'docs/quick-start.md',
    'docs/http.md',
    'docs/from-bullmq.md',
    'libs/client/README.md',
    'docs/from-cron.md',
    'docs/schedules.md',
    'docs/notifications.md',
    'docs/queues.md',
    'docs/PLACEMENT.md',
    'apps/cli/README.md',
    // Last: it kills the leader.
    'README.md',
  ],
  'workflow-files.spec.ts': ['docs/workflows.md'],
  'troubleshooting.spec.ts': ['docs/troubleshooting.md'],
  'deployment.spec.ts': ['docs/deployment.md'],
  'python-clients.spec.ts': ['docs/clients.md'],
} as const;

/** All that users read, relative to the repository. */
export function pages(): readonly string[] {
  const markdownIn = (folder: string) =>
    readdirSync(join(ROOT, folder))
      .filter((name) => name.endsWith('.md'))
      .map((name) => join(folder, name));
  const apps = readdirSync(join(ROOT, 'apps')).map((app) => `apps/${app}/README.md`);
  const all = ['README.md', 'CONTRIBUTING.md', 'examples/README.md', 'libs/client/README.md', ...apps];
  return [...all, ...markdownIn('docs')].filter((page) => existsSync(join(ROOT, page)));
}
