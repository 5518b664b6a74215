import { warnOnce } from '../warnings.js';

/** An attempt's progress. A command reports progress by printing a line such as `[progress 40%] 4 of 10 files`. */
export interface ProgressMark {
  /** The completed share of the work, from 0 to 1. */
  readonly fraction: number;
  readonly text: string;
}

const LINE = /^\[progress (\d{1,3}(?:\.\d+)?)%\](?: (.*))?$/;

/** Formats a progress line for an attempt's log. NaN, which `done / total` gives for an empty list, counts as 0. */
export function progressLine(fraction: number, text = ''): string {
  const percent = Math.round(Math.min(1, Math.max(0, Number(fraction) || 0)) * 1_000) / 10;
  const words = text.replace(/[\r\n]+/g, ' ');
  return `[progress ${percent}%]${words === '' ? '' : ` ${words}`}`;
}

/** Warns of a percentage or an object, which other job systems take as progress. A small overshoot is harmless. */
export function checkFraction(fraction: unknown, handlerName: string): void {
  if (typeof fraction === 'number' && (fraction < 2 || Number.isNaN(fraction))) return;
  const given = typeof fraction === 'number' ? fraction : `a value of the type ${typeof fraction}`;
  warnOnce(
    'SYNOD_VALUE_CHANGED',
    `progress ${handlerName}`,
    `The handler ${handlerName} reported ${given} as its progress. Pass a number from 0 to 1, such as 0.5 for 50%, and any text as the second argument.`,
  );
}

/** Parses a progress line. Returns undefined for any other line. */
export function readProgressLine(line: string): ProgressMark | undefined {
  const [, percent, text = ''] = LINE.exec(line) ?? [];
  if (percent === undefined || Number(percent) > 100) return undefined;
  return { fraction: Number(percent) / 100, text };
}
