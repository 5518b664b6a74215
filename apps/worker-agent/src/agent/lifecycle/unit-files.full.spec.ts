// The units run under real systemd in tools/e2e/src/hosts.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { endAll } from './agent.spec-support.js';

afterAll(endAll);

const APPS = join(__dirname, '../../../..');
const unitFile = (app: string): string => join(APPS, app, `synod-${app}.service`);

const testWithSystemd = spawnSync('systemd-analyze', ['--version']).status === 0 ? test : test.skip;

testWithSystemd.each(['coordinator', 'registry', 'worker-agent'])('systemd accepts the unit of the %s', (app) => {
  const copy = join(temporaryFolder(), `synod-${app}.service`);
  const text = readFileSync(unitFile(app), 'utf8');
  writeFileSync(copy, text.replace('#Delegate=', 'Delegate=').replace('=node ', `=${process.execPath} `));
  const { status, stderr } = spawnSync('systemd-analyze', ['verify', '--man=no', copy], { encoding: 'utf8' });
  const complaints = stderr.split('\n').filter((line) => line.includes('synod-'));
  expect({ status, complaints }).toEqual({ status: 0, complaints: [] });
});
