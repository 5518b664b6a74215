import type { Place } from '../peers/job-library.js';

export interface RunInput {
  /** How many steps the run makes, one after another. */
  readonly steps: number;
  readonly text: string;
}

/** Runs a function as a durable step of one library, and returns its result. */
export type RunStep = (name: string, run: () => Promise<number>) => PromiseLike<number>;

/** A caller and a worker of one library, both connected. */
export interface DurableRunner {
  /** Starts a run, and resolves with its result. */
  run(input: RunInput): Promise<number>;
  close(): Promise<void>;
}

/** A library with durable steps in the comparison. Synod's client library is one of them. */
export interface DurableLibrary {
  open(place: Place): Promise<DurableRunner>;
}

/** The handler that every library runs. Each step adds one to the result of the step before it. */
export async function countSteps({ steps }: RunInput, step: RunStep): Promise<number> {
  let count = 0;
  for (let number = 1; number <= steps; number += 1) {
    const before = count;
    count = await step(`step-${number}`, () => Promise.resolve(before + 1));
  }
  return count;
}
