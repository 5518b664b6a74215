import type { Job } from '@synod/client';
import { reportOutcome } from './outcome.js';

function notesAbout(warnings: readonly string[]): readonly string[] {
  const steps = warnings.map((warning, index) => ({ name: `s${index}`, warning }));
  const job = { jobId: 'j1', state: 'succeeded', attempts: [], parts: { steps } } as unknown as Job;
  const notes: string[] = [];
  expect(reportOutcome({ note: (text) => void notes.push(text) }, job)).toBe(0);
  return notes;
}

it('waiting for a workflow prints the warnings of its steps, and still succeeds', () => {
  expect(notesAbout(['', 'a secret was masked'])).toEqual(['warning: job j1, step s1: a secret was masked']);
});

it('only the first ten warnings are printed in full', () => {
  const notes = notesAbout(Array.from({ length: 25 }, () => 'a secret was masked'));
  expect(notes).toHaveLength(11);
  expect(notes.at(-1)).toContain('15 more steps');
});
