import type { WireAssignment, WireJobSpec, WirePartInput, WireStoredResult } from '@synod/wire';
import { inParallel } from '../../stored-values/in-parallel.js';
import { unlessThrown } from '../../values/text-of.js';
import type { AttemptStore } from './attempt-store.js';

/** The fields of an assignment that may name stored values which the handler needs from its start. */
export type Inputs = Pick<WireAssignment, 'spec' | 'part'>;

/**
 * Returns the inputs as they would be if the payload and the results of earlier steps were small.
 * @throws StoreProblem
 */
export async function loadInputs({ spec, part }: Inputs, store: AttemptStore): Promise<Inputs> {
  return {
    spec: spec && (await loadPayload(spec, store)),
    part: part && { ...part, results: await loadResults(part, store), storedResults: [] },
  };
}

async function loadPayload(spec: WireJobSpec, store: AttemptStore): Promise<WireJobSpec> {
  const { handler } = spec;
  if (!handler?.payloadRef) return spec;
  const payload = await store.read('the payload', handler.payloadRef);
  return { ...spec, handler: { ...handler, payload, payloadRef: null } };
}

async function loadResults({ results, storedResults }: WirePartInput, store: AttemptStore) {
  const texts = new Map(Object.entries(results));
  const lists = new Map<string, string[]>();
  await inParallel(storedResults, async (stored) => {
    const { step, index, value } = stored;
    if (value === null) return;
    const text = (await store.read(describe(stored), value)).toString();
    if (index === undefined) {
      texts.set(step, text);
    } else {
      const items = lists.get(step) ?? splitList(texts.get(step) ?? '[]');
      items[index] = asJson(text);
      lists.set(step, items);
    }
  });
  for (const [step, items] of lists) texts.set(step, `[${items.join()}]`);
  return Object.fromEntries(texts);
}

function describe({ step, index }: WireStoredResult): string {
  return index === undefined ? `the result of the step "${step}"` : `the result of item ${index} of the step "${step}"`;
}

/** Splits a JSON list into the texts of its items. Parsing and writing the list would round long numbers. */
function splitList(list: string): string[] {
  const items: string[] = [];
  let depth = 0;
  let isInString = false;
  let start = list.indexOf('[') + 1;
  for (let at = start; at < list.length; at += 1) {
    const character = list[at];
    if (isInString) {
      if (character === '\\') at += 1;
      else if (character === '"') isInString = false;
    } else if (character === '"') {
      isInString = true;
    } else if (character === '[' || character === '{') {
      depth += 1;
    } else if (depth === 0 && (character === ',' || character === ']')) {
      items.push(list.slice(start, at));
      start = at + 1;
    } else if (character === ']' || character === '}') {
      depth -= 1;
    }
  }
  return items;
}

/** Returns an item's result as it appears in its step's list: JSON unchanged, and other text as a string. */
export function asJson(result: string): string {
  const text = result.trim();
  if (text === '') return 'null';
  return unlessThrown((): unknown => JSON.parse(text)) === undefined ? JSON.stringify(text) : text;
}
