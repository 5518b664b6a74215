import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

describe('configuration.md, cli.md, limits.md, defaults.md, errors.md and job-file.schema.json in docs/reference', () => {
  it('are what `npm run reference` makes of options, commands, constants, error codes and job files today', () => {
    const { status, stderr } = spawnSync(process.execPath, [join(__dirname, '../reference/main.mjs'), '--check'], {
      encoding: 'utf8',
    });
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  });
});
