import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageShape } from '@synod/wire';
import { ROOT } from '../harness/processes.js';
import { METHODS_WITH_FILTER } from './runner/scenario-run.js';
import { isFields, readScenarios } from './runner/table.js';

const MESSAGES = ['JobSpec', 'RetryPolicy', 'ArraySpec', 'Step', 'ListJobsRequest', 'JobFilter'];
const SET_BY_LIBRARIES = ['pageToken', 'limitKeyInherited'];

function fieldsOf(message: string): string[] {
  return messageShape(message).fields.map(({ name }) => name);
}

/** Yields `Message.field` for each field that the value, or a message in it, sets. */
function* fieldsSetIn(message: string, value: unknown): Generator<string> {
  for (const item of [value].flat().filter(isFields)) {
    if ('script' in item) yield 'JobSpec.handler';
    for (const { name, kind, type } of messageShape(message).fields) {
      if (item[name]) yield `${message}.${name}`;
      if (kind === 'message') yield* fieldsSetIn(type, item[name]);
    }
  }
}

/** A field counts only in a call that all three targets accept. */
function* fieldsInScenarios(): Generator<string> {
  for (const action of readScenarios().flatMap(({ except, actions }) => (except ? [] : actions))) {
    if (action.refused) continue;
    yield* fieldsSetIn('JobSpec', action.submit ?? action.submitMany ?? action.send);
    for (const method of METHODS_WITH_FILTER) {
      yield* fieldsSetIn('ListJobsRequest', action[method]);
      yield* fieldsSetIn('JobFilter', action[method]);
    }
  }
}

function unsupportedInManual(): string[] {
  const page = readFileSync(join(ROOT, 'docs/reference/libraries.md'), 'utf8');
  const table = page.split('\n\n').find((block) => block.startsWith('| Unsupported')) ?? '';
  return table.match(/(?<=`)\w+(?=`)/g) ?? [];
}

describe('the scenarios', () => {
  const covered = new Set(fieldsInScenarios());
  const unsupported = unsupportedInManual();

  it.each(MESSAGES)('each field of %s is in a scenario, or the manual lists it as unsupported', (message) => {
    const untested = fieldsOf(message).filter(
      (name) => !SET_BY_LIBRARIES.includes(name) && !covered.has(`${message}.${name}`),
    );
    expect(untested.filter((name) => !unsupported.includes(name))).toEqual([]);
  });

  it('the manual lists only options and filters that exist', () => {
    const known = MESSAGES.flatMap(fieldsOf);
    expect(unsupported.filter((name) => !known.includes(name))).toEqual([]);
  });
});
