const UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1_000],
] as const;

/** Formats a timeout in the largest unit that divides it evenly, as a job file would state it. */
export function timeoutText(timeoutMs: number): string {
  const [unit, unitMs] = UNITS.find(([, ms]) => timeoutMs % ms === 0) ?? ['ms', 1];
  return `${timeoutMs / unitMs}${unit}`;
}
