import { assert } from '@synod/base';
import type { Output, ValueRef } from '@synod/jobs';
import type { WirePartInput, WireValueRef } from '@synod/wire';

/** The step, or the item of a step, that has produced a value. */
export interface Origin {
  readonly step: string;
  readonly index: number | undefined;
}

/** What a command gets from the value store before it starts. */
export interface StoredInputs {
  readonly outputs: readonly (Origin & { readonly output: Output })[];
  readonly results: readonly (Origin & { readonly value: ValueRef })[];
  /** For each step with stored results of items: its JSON list of results, in which those items are `null`. */
  readonly resultLists: Readonly<Record<string, string>>;
}

/** Reads what a step's assignment names in the value store. Returns undefined if it names nothing. */
export function storedInputsOf(part: WirePartInput): StoredInputs | undefined {
  if (part.outputs.length === 0 && part.storedResults.length === 0) return undefined;
  const outputs = part.outputs.flatMap(({ step, index, outputs }) =>
    outputs.map(({ path, value, isDirectory, executable }) => ({
      step,
      index,
      output: { path, value: valueOf(value), ...(isDirectory && { isDirectory }), ...(executable && { executable }) },
    })),
  );
  const results = part.storedResults.map(({ step, index, value }) => ({ step, index, value: valueOf(value) }));
  const lists = results
    .filter(({ index }) => index !== undefined)
    .map(({ step }) => [step, part.results[step] ?? '[]']);
  return { outputs, results, resultLists: Object.fromEntries(lists) as Record<string, string> };
}

function valueOf(wire: WireValueRef | null): ValueRef {
  assert(wire !== null, 'an input names its value');
  return { sha256: wire.sha256, sizeBytes: Number(wire.sizeBytes) };
}
