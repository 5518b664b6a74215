import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, runToEnd } from '../harness/processes.js';
import { findPython } from '../worker-conformance/commands.js';

const RECORDED = JSON.parse(readFileSync(join(ROOT, 'tools/bench/src/counts/recorded.json'), 'utf8')) as object;

(findPython() ? describe : describe.skip)('the work for each job (needs Python)', () => {
  it('takes at most 10 % more function calls than recorded, in the coordinator, the clients and the worker', async () => {
    const args = [join(ROOT, 'dist/tools/bench/main.cjs'), 'counts', '--coordinators', '1'];
    const { status, stdout, stderr } = await runToEnd(process.execPath, args);

    // The benchmark names the counts that have risen, and says what to do.
    if (status !== 0) throw new Error(`${stderr}\n${stdout}`);
    const compared = stdout.matchAll(/^(.+?) +own calls .* [1-9][\d.]* +calls +recorded: \d+$/gm);
    expect([...compared].map(([, name]) => name)).toEqual(Object.keys(RECORDED));
  });
});
