import { readFileSync } from 'node:fs';

/** Reads a file with one JSON value on each line. A last line that is still being written is left out. */
export function readJsonLines<Line>(file: string): Line[] {
  const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => JSON.parse(line) as Line);
}
