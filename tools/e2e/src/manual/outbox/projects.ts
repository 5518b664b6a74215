import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { installClient } from '../../harness/client-package.js';
import type { LocalCluster } from '../../harness/cluster.js';
import { ROOT } from '../../harness/processes.js';
import { findPython } from '../../worker-conformance/commands.js';

const EXAMPLE = join(ROOT, 'examples/outbox');
const DJANGO_SETTINGS = `
from datetime import timedelta

INSTALLED_APPS = ["synod.django", "outbox"]
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "postgres"}}
SYNOD = {"DEADLINE": timedelta(minutes=2)}
`;

interface Installation {
  readonly directory: string;
  readonly run: (...args: string[]) => Promise<void>;
  readonly sql: (text: string) => Promise<unknown>;
}

/** An application into which one of the outboxes is copied. */
export interface Project {
  readonly name: string;
  readonly interpreter: string | undefined;
  readonly relayArgs: readonly string[];
  readonly placeOrdersArgs: readonly string[];
  env(cluster: LocalCluster): NodeJS.ProcessEnv;
  install(installation: Installation): Promise<void>;
}

export const PROJECTS: readonly Project[] = [
  {
    name: 'TypeScript',
    interpreter: process.execPath,
    relayArgs: ['built/relay.js'],
    placeOrdersArgs: ['built/place-orders.js'],
    env: (cluster) => ({ SYNOD_ADDRESS: cluster.addressOf('c1') }),
    async install({ directory, sql }) {
      cpSync(join(EXAMPLE, 'typescript'), directory, { recursive: true });
      cpSync(join(__dirname, 'place-orders.mjs'), join(directory, 'place-orders.mjs'));
      writeFileSync(join(directory, 'package.json'), JSON.stringify({ type: 'module' }));
      await installClient(directory);
      symlinkSync(join(ROOT, 'node_modules/pg'), join(directory, 'node_modules/pg'));
      // Node 20 can't run TypeScript itself.
      await build({
        absWorkingDir: directory,
        entryPoints: ['relay.mjs', 'place-orders.mjs'],
        outdir: 'built',
        bundle: true,
        packages: 'external',
        format: 'esm',
      });
      await sql(readFileSync(join(directory, 'schema.sql'), 'utf8'));
    },
  },
  {
    name: 'Django',
    interpreter: process.env.SYNOD_E2E_PYTHON ?? findPython(),
    relayArgs: ['-m', 'django', 'relay_outbox'],
    placeOrdersArgs: ['-m', 'django', 'place_orders'],
    env: (cluster) => ({ SYNOD_ADDRESS: cluster.httpOf('c1'), DJANGO_SETTINGS_MODULE: 'settings' }),
    async install({ directory, run }) {
      cpSync(join(EXAMPLE, 'django'), directory, { recursive: true });
      cpSync(join(__dirname, 'place_orders.py'), join(directory, 'outbox/management/commands/place_orders.py'));
      writeFileSync(join(directory, 'settings.py'), DJANGO_SETTINGS);
      await run('-m', 'django', 'makemigrations', '--check');
      await run('-m', 'django', 'migrate');
    },
  },
];
