import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { FOLLOWED } from '../harness/pages.js';
import { SnippetRun } from '../harness/snippets.js';
import { ROOT } from '../index.js';
import { InstalledPackages } from './installed-packages.js';

describe('the guides, with `synod dev` from the package', () => {
  const packages = new InstalledPackages();
  let run: SnippetRun;

  beforeAll(async () => {
    await packages.install();
    // The client's README uses a zod schema, and one guide uses BullMQ. Users would install these themselves.
    for (const name of ['zod', 'bullmq'])
      symlinkSync(join(ROOT, 'node_modules', name), join(packages.directory, 'node_modules', name));
    run = new SnippetRun(await packages.startDev(1));
  });

  afterAll(async () => {
    await run.close();
    await packages.stopDev();
  });

  it.each(FOLLOWED['manual/guides.release.spec.ts'])('%s can be followed', async (page) => {
    expect(await run.follow(page)).toBeGreaterThan(0);
  });
});
