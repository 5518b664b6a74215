import { PROGRESS_VALUE_MAX_BYTES } from '@synod/wire';
import { invalid } from '../convert/checks.js';
import { parseJson } from '../values/read-json.js';
import { unlessThrown } from '../values/text-of.js';
import { outputText } from '../values/write-json.js';
import { warnOnce } from '../warnings.js';

/** An attempt's progress. A command reports progress by printing a line such as `[progress 40%] 4 of 10 files`. */
export interface ProgressMark {
  /** The completed share of the work, from 0 to 1. */
  readonly fraction: number;
  readonly text: string;
  /** The JSON value that was reported with this update, if any. */
  readonly value?: unknown;
}

const LINE = /^\[progress (\d{1,3}(?:\.\d+)?)%\](?: (.*))?$/;
/** A value follows the text. Compact JSON has no tab, and a reader that knows no values takes all of it for text. */
const VALUE_MARKER = ' \t[value] ';

/** Formats a progress line for an attempt's log. NaN, which `done / total` gives for an empty list, counts as 0. */
export function progressLine(fraction: number, text = '', valueText?: string): string {
  const percent = Math.round(Math.min(1, Math.max(0, Number(fraction) || 0)) * 1_000) / 10;
  const words = text.replace(/[\r\n]+/g, ' ');
  const line = `[progress ${percent}%]${words === '' ? '' : ` ${words}`}`;
  return valueText === undefined ? line : `${line}${VALUE_MARKER}${valueText}`;
}

/** @throws SynodClientError `invalidArgument` if the value is too large, or JSON can't hold it */
export function progressValueText(value: unknown, handlerName: string): string {
  const text = outputText(value, { name: 'progress', owner: `the handler ${handlerName}` });
  const bytes = Buffer.byteLength(text);
  if (bytes <= PROGRESS_VALUE_MAX_BYTES) return text;
  throw invalid('progress', `has a value of ${bytes} bytes, more than ${PROGRESS_VALUE_MAX_BYTES}: report a summary`);
}

/** Warns of a percentage or an object, which other job systems take as progress. A small overshoot is harmless. */
export function checkFraction(fraction: unknown, handlerName: string): void {
  if (typeof fraction === 'number' && (fraction < 2 || Number.isNaN(fraction))) return;
  const given = typeof fraction === 'number' ? fraction : `a value of the type ${typeof fraction}`;
  warnOnce(
    'SYNOD_VALUE_CHANGED',
    `progress ${handlerName}`,
    `The handler ${handlerName} reported ${given} as its progress. Pass a number from 0 to 1, such as 0.5 for 50%, any text as the second argument, and any object as the third.`,
  );
}

/** Parses a progress line. Returns undefined for any other line. */
export function readProgressLine(line: string): ProgressMark | undefined {
  const at = line.lastIndexOf(VALUE_MARKER);
  const value = at < 0 ? undefined : unlessThrown(() => parseJson(line.slice(at + VALUE_MARKER.length)));
  const [, percent, text = ''] = LINE.exec(value === undefined ? line : line.slice(0, at)) ?? [];
  if (percent === undefined || Number(percent) > 100) return undefined;
  return { fraction: Number(percent) / 100, text, ...(value !== undefined && { value }) };
}
