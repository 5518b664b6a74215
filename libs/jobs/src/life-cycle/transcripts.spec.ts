import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { playScenarioFile } from '@synod/testkit';
import { TranscriptRunner } from '../testing/transcripts/runner.spec-support.js';
import { TRANSITION_ROWS } from './transition-table.js';
import type { TransitionRow } from './transition-table.js';

const FOLDER = join(__dirname, '..', '..', 'testdata', 'transcripts');
const FILES = readdirSync(FOLDER)
  .filter((file) => file.endsWith('.txt'))
  .sort();

function play(file: string) {
  const runner = new TranscriptRunner();
  const output = playScenarioFile(join(FOLDER, file), (command) => runner.run(command));
  return { ...output, rows: runner.driver.transitions.map(({ row }) => row) };
}

function describeRow({ from, on, to }: TransitionRow): string {
  return `${from.join(', ')} --${on.join(', ')}--> ${to}`;
}

it.each(FILES)('the transcript %s happens as written', (file) => {
  const { actual, expected } = play(file);
  expect(actual).toEqual(expected);
});

it('a transcript reaches each row of the table of transitions', () => {
  const reached = new Set(FILES.flatMap((file) => play(file).rows));
  const unreachedRows = TRANSITION_ROWS.filter((row) => !reached.has(row)).map(describeRow);
  expect(unreachedRows).toEqual([]);
});
