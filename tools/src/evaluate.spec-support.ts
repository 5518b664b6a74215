import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

const TOOLS = join(__dirname, '..');

/**
 * Evaluates `expression` in a child process, with the exports of a tools/ module available as `it`. Returns the exit
 * status, stderr and the result.
 */
export function evaluate(
  module: string,
  expression: string,
): { status: number | null; stderr: string; result: unknown } {
  const url = JSON.stringify(`file://${join(TOOLS, module)}`);
  const code = `const it = await import(${url}); process.stdout.write(JSON.stringify(${expression}) ?? 'null');`;
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', code], {
    encoding: 'utf8',
  });
  return { status, stderr, result: status === 0 ? (JSON.parse(stdout) as unknown) : undefined };
}
