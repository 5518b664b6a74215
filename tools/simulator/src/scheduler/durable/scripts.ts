import type { SeededRandom } from '@synod/testkit';

export const SCRIPTED_HANDLER = 'scripted';
export const SIGNAL_NAME = 'approve';
export const DURABLE_QUEUE = 'durable';

export interface ScriptedStep {
  readonly kind: 'step';
  readonly name: string;
  readonly workMs: number;
  /** Set if the step throws in about half of its runs. It says whether the handler goes on after the error. */
  readonly error?: 'caught' | 'uncaught';
}

export interface ScriptedCall {
  readonly kind: 'call' | 'callAll';
  readonly name: string;
  readonly children: readonly Script[];
  readonly isCaught: boolean;
}

/** One thing that the scripted handler does. `work` takes time outside of any step. */
export type Operation =
  | ScriptedStep
  | ScriptedCall
  | { readonly kind: 'parallel'; readonly steps: readonly ScriptedStep[] }
  | { readonly kind: 'work'; readonly workMs: number }
  | { readonly kind: 'sleep'; readonly name: string; readonly sleepMs: number }
  | { readonly kind: 'signal'; readonly name: string; readonly timeoutMs: number; readonly isCaught: boolean };

/** The payload of a durable job, which tells the handler what to do. */
export interface Script {
  readonly operations: readonly Operation[];
  readonly mode: 'oneLiveHolder' | 'atLeastOnce';
  readonly maxAttempts: number;
  /** Set by the handler that calls the job. */
  readonly calledBy?: { readonly jobId: string; readonly name: string; readonly index: number };
}

/** How many levels of called jobs there are below a submitted job, at most. */
const MAX_DEPTH = 2;

/** Creates a script that begins and ends with a step, and has other steps or waits in between. */
export function randomScript(random: SeededRandom, depth = 0): Script {
  const extras: (() => Operation)[] = [
    () => ({ ...step(random, 'charge'), error: 'caught' }),
    () => ({ ...step(random, 'flaky'), error: 'uncaught' }),
    () => ({ kind: 'parallel', steps: [step(random, 'left'), { ...step(random, 'right'), error: 'caught' }] }),
    () => ({ kind: 'work', workMs: random.integer(50, 400) }),
    () => ({ kind: 'sleep', name: 'pause', sleepMs: random.pick([5, 15, 30, 400, 1_500]) }),
  ];
  if (depth === 0) extras.push(() => signal(random));
  if (depth < MAX_DEPTH) extras.push(() => call(random, depth));
  const chosen = random.shuffle(extras).slice(0, depth === 0 ? 3 : 1);
  return {
    operations: [step(random, 'first'), ...chosen.map((create) => create()), step(random, 'last')],
    mode: random.pick(['oneLiveHolder', 'atLeastOnce'] as const),
    maxAttempts: random.integer(1, 2),
  };
}

function step(random: SeededRandom, name: string): ScriptedStep {
  return { kind: 'step', name, workMs: random.integer(5, 600) };
}

function signal(random: SeededRandom): Operation {
  return { kind: 'signal', name: SIGNAL_NAME, timeoutMs: random.pick([500, 5_000]), isCaught: random.chance(0.5) };
}

function call(random: SeededRandom, depth: number): ScriptedCall {
  const kind = random.pick(['call', 'callAll'] as const);
  const children = Array.from({ length: kind === 'call' ? 1 : 2 }, () => randomScript(random, depth + 1));
  return { kind, name: 'children', children, isCaught: random.chance(0.5) };
}

/** The settings that all durable jobs share. */
export function jobSettings({ maxAttempts }: Pick<Script, 'maxAttempts'>) {
  return { lostAfterMs: 3_000, killGraceMs: 200, maxLostAttempts: 20, retry: { maxAttempts, initialMs: 100 } };
}

export function encodeScript(script: Script): Uint8Array {
  return Buffer.from(JSON.stringify(script));
}

export function decodeScript(payload: Uint8Array): Script {
  return JSON.parse(Buffer.from(payload).toString()) as Script;
}
