import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findProgram } from '@synod/conformance';

const found = findProgram('promtool.mjs');
export const describeWithPromtool = 'path' in found ? describe : describe.skip;

interface PromtoolResult {
  readonly status: number | null;
  readonly stderr: string;
}

export function promtool(args: readonly string[], input?: string): PromtoolResult {
  if ('missing' in found) throw new Error(found.missing);
  const { status, stderr } = spawnSync(found.path, args, { input, encoding: 'utf8' });
  return { status, stderr };
}

/** Runs `promtool test rules` on a test file with this content. */
export function promtoolTest(content: object): PromtoolResult {
  const folder = mkdtempSync(join(tmpdir(), 'synod-promtool-'));
  try {
    const file = join(folder, 'test.json');
    writeFileSync(file, JSON.stringify(content));
    return promtool(['test', 'rules', file]);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
