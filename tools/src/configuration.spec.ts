import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

describe('docs/reference/configuration.md and docs/reference/cli.md', () => {
  it('are what `node tools/configuration.mjs` makes of options and commands today', () => {
    const { status, stderr } = spawnSync(process.execPath, [join(__dirname, '../configuration.mjs'), '--check'], {
      encoding: 'utf8',
    });
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  });
});
