import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleEntry, cleanUp, temporaryFolder } from '../shared/platform/process.spec-support.js';
import { createDataDirectory, dataDirectory } from '../shared/storage/data-directory.js';
import { guardArguments } from '../shared/protocol/guard-arguments.js';
import { smallHeapFlags } from './v8-flags.js';

afterAll(cleanUp);

test("this version of Node knows the guard's V8 flags", () => {
  const { status, stderr } = spawnSync(process.execPath, [...smallHeapFlags(process.versions.node), '--eval', ''], {
    encoding: 'utf8',
  });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
});

test("a guard doesn't load gRPC while it has nothing to report, because its size slows down every fork", () => {
  const folder = temporaryFolder();
  const data = temporaryFolder();
  createDataDirectory(dataDirectory(data));
  const probe = join(folder, 'probe.cjs');
  writeFileSync(probe, `process.on('exit', () => console.log(process.moduleLoadList.join('\\n')));`);
  const guard = bundleEntry('guard/main.ts', folder, 'guard.cjs');
  const args = guardArguments({ data, streamBytes: 1_024, orphanGraceMs: 0 });
  const { stdout } = spawnSync(process.execPath, ['--require', probe, guard, ...args], { encoding: 'utf8' });
  expect(stdout).toContain('NativeModule child_process');
  expect(stdout).not.toContain('NativeModule http2');
});
