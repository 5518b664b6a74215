import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { VirtualClock } from '@synod/testkit';
import { quiet } from '../../testing/basics.spec-support.js';
import { Refusals } from './refusals.js';

describe('a flood of refusals', () => {
  const folder = mkdtempSync(join(tmpdir(), 'synod-refusals-'));
  afterAll(() => rmSync(folder, { recursive: true }));

  it('uses at most two files and a thousand report entries, and records how many lines were dropped', async () => {
    const refusals = new Refusals(folder, { clock: new VirtualClock(), logger: quiet }, 10_000);
    for (const calls of [3_000, 3_000, 1]) {
      for (let at = 0; at < calls; at += 1)
        refusals.record({ principal: '', address: String(at), method: 'getJob' }, 'TOKEN_MISSING');
      await refusals.written();
    }
    const lines = readdirSync(folder)
      .sort()
      .map((file) => readFileSync(join(folder, file), 'utf8').trimEnd().split('\n'));
    expect(lines.map(({ length }) => length)).toEqual([1, 1_002]);
    expect(lines[1]?.at(-1)).toBe('{"leftOut":1999}');
    expect(refusals.report()).toHaveLength(1_000);
  });
});
