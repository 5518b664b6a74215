import type { Job, Parameter, ParameterValue } from '@synod/client';
import { printable } from '../text/printable.js';

const MAX_CHARACTERS = 200;

/** Returns the lines of `job show` for a run's date and parameters. */
export function inputLines({ date, spec: { params = [], paramValues = {} } }: Job): [string, string][] {
  const values = params.map(({ name }) => `${name}=${valueText(paramValues[name] ?? '')}`);
  const lines: [string, string][] = [
    ['date', date ?? ''],
    ['params', values.join('\n')],
  ];
  return lines.filter(([, value]) => value !== '');
}

/** Returns one line of `schedule show` for each parameter. */
export function declarationLines(params: readonly Parameter[] = []): [string, string][] {
  return params.map((parameter) => ['param', declarationText(parameter)]);
}

function declarationText({ name, type = 'string', default: fallback, ...rules }: Parameter): string {
  const facts = [
    type,
    fallback === undefined ? 'required' : `default ${valueText(fallback)}`,
    ...(rules.enum === undefined ? [] : [`one of ${rules.enum.map(valueText).join(' | ')}`]),
    ...(rules.pattern === undefined ? [] : [`matches ${rules.pattern}`]),
  ];
  return printable(`${name} (${facts.join(', ')})${rules.description === undefined ? '' : `: ${rules.description}`}`);
}

/** Formats a value on one line. Anything but a plain word is quoted as JSON, and a long value is cut. */
function valueText(value: ParameterValue): string {
  const text = String(value);
  const start = text.slice(0, MAX_CHARACTERS);
  const shown = /^[\w.:/@+-]+$/.test(start) ? start : printable(JSON.stringify(start));
  return start === text ? shown : `${shown}… (see --output json)`;
}
