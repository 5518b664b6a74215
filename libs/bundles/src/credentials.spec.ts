import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { folder, type Tree } from './folders.spec-support.js';
import { BundleError, packBundle } from './index.js';

/** The Python library is tested with the same cases. */
interface Case {
  readonly claim: string;
  readonly files: Tree;
  readonly cwd?: string;
  readonly paths?: readonly string[];
  readonly refused: readonly string[];
}

const CASES = JSON.parse(readFileSync(join(__dirname, '../testdata/credential-cases.json'), 'utf8')) as Case[];

async function refusedIn(directory: string, paths: readonly string[]): Promise<readonly string[]> {
  try {
    await packBundle(directory, paths);
    return [];
  } catch (error) {
    if (error instanceof BundleError && error.facts.code === 'BUNDLE_HAS_CREDENTIALS') return error.facts.paths;
    throw error;
  }
}

it.each(CASES.map((each) => [each.claim, each] as const))('%s', async (_claim, { files, cwd, paths, refused }) => {
  expect(await refusedIn(join(folder(files), cwd ?? '.'), paths ?? ['.'])).toEqual(refused);
});

it('a private key is found after a long chain of certificates', async () => {
  const key = `${['-----BEGIN', 'PRIVATE KEY-----'].join(' ')}\nMIIE`;
  expect(await refusedIn(folder({ 'site.pem': `${'A'.repeat(20_000)}\n${key}` }), ['.'])).toEqual(['site.pem']);
});
