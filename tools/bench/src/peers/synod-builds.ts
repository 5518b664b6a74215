import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { buildsBeside } from '../life/build-cluster.js';
import { bundleClient } from './bundle-client.js';

/** A build of Synod in the comparison. */
export interface SynodBuild {
  readonly name: string;
  readonly checkout: string;
  /** The folder with the build's coordinator and agent. */
  readonly apps: string;
  /** The folder with the build's client library. */
  readonly packages: string;
}

/** Returns this build, and then the checkout `beside`, if there is one. Throws if a checkout isn't built. */
export function synodBuilds(beside: string | undefined): SynodBuild[] {
  return buildsBeside(beside)
    .toReversed()
    .map(({ name, checkout }, index) => ({
      name: index === 0 ? 'Synod' : `Synod (${name})`,
      checkout,
      apps: appsOf(checkout),
      packages: bundleClient(checkout),
    }));
}

function appsOf(checkout: string): string {
  const apps = join(resolve(checkout), 'dist/apps');
  if (['coordinator', 'worker-agent'].every((app) => existsSync(join(apps, app, 'main.cjs')))) return apps;
  throw new Error(
    `${checkout} is no built checkout of Synod: there, run npm ci and npx nx run-many -t build -p coordinator,worker-agent`,
  );
}
