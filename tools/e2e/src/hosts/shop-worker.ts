// Installs a Python worker in a guest, with the unit of docs/operating/services.md.
import { join } from 'node:path';
import { runToEnd } from '../harness/processes.js';
import { installUv } from '../harness/uv.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { blocksOf } from './synod-host.js';
import type { SynodHost } from './synod-host.js';

export const SHOP_WORKER = 'shop-worker';
const GUEST_PYTHON = '3.11';

/** Installs the library for the guest's Python, because the guest has no network. Returns the files for the guest. */
export async function shopFiles(): Promise<Record<string, string>> {
  const packages = join(createWorkDirectory('synod-e2e-shop-'), 'site-packages');
  const platform = ['--python-version', GUEST_PYTHON, '--python-platform', 'x86_64-manylinux_2_36'];
  const args = ['pip', 'install', '--target', packages, ...platform, '--reinstall-package', 'synod', './sdks/python'];
  const { status, stderr } = await runToEnd('uv', args, { env: installUv() });
  if (status !== 0) throw new Error(`the Python library can't be installed: ${stderr}`);
  return {
    [`/opt/shop/.venv/lib/python${GUEST_PYTHON}/site-packages`]: packages,
    '/opt/shop/tasks.py': join(__dirname, 'tasks.py'),
  };
}

/** Gives the worker a user, a client's certificate and a token, and starts its unit. */
export async function startShopWorker(host: SynodHost): Promise<void> {
  const { token } = (await host.post('/v1/tokens', { name: 'shop', role: 'worker' })) as { token: string };
  const variables = [
    'SYNOD_ADDRESS=a:7401',
    `SYNOD_TOKEN=${token}`,
    'SYNOD_TLS_CA=/opt/shop/tls/ca.pem',
    'SYNOD_TLS_CERT=/opt/shop/tls/admin.pem',
    'SYNOD_TLS_KEY=/opt/shop/tls/admin.key',
  ];
  const [unit] = blocksOf('services.md', 'Handler workers');
  await host.guest.write('/etc/shop/worker.env', variables.join('\n'));
  await host.guest.write(`/etc/systemd/system/${SHOP_WORKER}.service`, unit?.text ?? '');
  await host.guest.run(`
    useradd --system shop
    python3 -m venv --without-pip /opt/shop/.venv
    cp -r /etc/synod/admin /opt/shop/tls
    chown -R shop /opt/shop
    systemctl enable --now ${SHOP_WORKER}`);
}
