import { startChild } from './child-process.spec-support.js';
import { generator } from './log/crash-model.spec-support.js';

const FLIP_SEED = 7;
export const FLIPS = Number(process.env['SYNOD_BIT_FLIPS'] ?? 150);
const PAGE_BITS = 4096 * 8;
const HEADER_BITS = 160 * 8;
/** How long a child may print nothing before it counts as hanging. Reading one damaged file takes milliseconds. */
const HANG_MS = 30_000;

/**
 * Picks random bits to corrupt in an LMDB file. A third are anywhere in the file, a third in page headers, and a third
 * in the file's first two pages, which hold LMDB's metadata.
 */
export function chooseBits(fileBytes: number, count: number): number[] {
  const random = generator(Number(process.env['SYNOD_BIT_FLIP_SEED'] ?? FLIP_SEED));
  const pages = fileBytes / 4096;
  const bits = Array.from({ length: count }, (_, index) => {
    if (index % 3 === 0) return random(fileBytes * 8);
    if (index % 3 === 1) return random(pages) * PAGE_BITS + random(HEADER_BITS);
    return random(2) * PAGE_BITS + random(HEADER_BITS);
  });
  return [...new Set(bits)];
}

/**
 * Runs a child process that flips each of the given bits in a database file and then reads the file. Returns the
 * outcome for each bit. If LMDB crashes or hangs on the damaged file, the outcome is `refused crash`: no corrupt data
 * was returned. A new child process then continues with the next bit.
 */
export async function outcomesOf(
  program: string,
  mode: string,
  subject: string,
  bits: readonly number[],
): Promise<Map<number, string>> {
  const outcomes = new Map<number, string>();
  let next = 0;
  while (next < bits.length) {
    const child = startChild(program, [mode, subject, bits.slice(next, next + 2000).join(',')]);
    const watchdog = setTimeout(() => child.process.kill('SIGKILL'), HANG_MS);
    child.process.stdout.on('data', () => watchdog.refresh());
    const end = await child.ended;
    clearTimeout(watchdog);
    let current = -1;
    for (const line of child.lines) {
      if (line.startsWith('start ')) {
        current = Number(line.slice(6));
        outcomes.set(current, `refused crash ${String(end)}`);
        next += 1;
      } else if (/^(right|refused|wrong|older|damaged|absent)/.test(line)) outcomes.set(current, line);
    }
    if (current === -1) throw new Error('the child did nothing');
  }
  return outcomes;
}

/** Counts each outcome. The counts are printed to stderr if SYNOD_BIT_FLIPS is set. */
export function countsOf(outcomes: ReadonlyMap<number, string>): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const outcome of outcomes.values()) counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
  if (process.env['SYNOD_BIT_FLIPS'] !== undefined) process.stderr.write(`${JSON.stringify([...counts])}\n`);
  return counts;
}
