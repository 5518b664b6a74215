// The handler `durable` of docs/internals/worker-conformance.md.
import { appendFileSync, readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import {
  defineHandler,
  JobCancelled,
  StepFailed,
  type DurableMethods,
  type LoopMethods,
  type TypedContext,
} from '@synod/client';
import { ConformanceError } from './conformance-error.js';

const POLL_INTERVAL_MS = 10;

interface StepOperation {
  readonly step: string;
  readonly failsIn?: number;
  readonly meets?: string;
  readonly blocks?: boolean;
  readonly copies?: number;
  readonly inside?: Operation;
  readonly retry?: { readonly maxAttempts: number; readonly initialMs: number };
  readonly timeoutMs?: number;
}

interface CancellableOperation {
  readonly cancellable: Operation;
  readonly cleanUp: readonly Operation[];
}

export type Operation =
  | StepOperation
  | CancellableOperation
  | { readonly sleep: string; readonly ms: number }
  | { readonly signal: string; readonly timeoutMs?: number }
  | { readonly call: string; readonly handler: string; readonly payload: unknown }
  | { readonly callAll: string; readonly handler: string; readonly payloads: readonly unknown[] }
  | {
      readonly receive: string;
      readonly topics?: readonly string[];
      readonly max?: number;
      readonly timeoutMs?: number;
    }
  | { readonly restart: readonly Operation[] }
  | { readonly all: readonly Operation[] }
  | { readonly race: readonly Operation[] }
  | { readonly try: Operation }
  | { readonly pause: string }
  | { readonly snoozeIn: number };

interface Payload {
  readonly file: string;
  readonly script: readonly Operation[];
}

type Context = TypedContext<Payload> & DurableMethods & LoopMethods;

export const durable = defineHandler<Payload>('durable').handler(async (context) => {
  const outcomes: unknown[] = [];
  for (const operation of context.payload.script) outcomes.push(await perform(context, operation));
  return outcomes;
});

async function perform(context: Context, operation: Operation): Promise<unknown> {
  if ('step' in operation) return performStep(context, operation);
  if ('cancellable' in operation) return performCancellable(context, operation);
  if ('restart' in operation) return context.restart({ ...context.payload, script: operation.restart });
  if ('receive' in operation) {
    const { receive, ...options } = operation;
    return context.receive(receive, options);
  }
  if ('all' in operation) return Promise.all(operation.all.map((inner) => perform(context, inner)));
  if ('race' in operation) return performRace(context, operation.race);
  if ('try' in operation) return perform(context, operation.try).catch(describeError);
  if ('call' in operation) return context.call(operation.call, defineHandler(operation.handler).job(operation.payload));
  if ('callAll' in operation) {
    const jobs = operation.payloads.map((payload) => defineHandler(operation.handler).job(payload));
    return context.callAll(operation.callAll, jobs);
  }
  if ('signal' in operation) {
    return (await context.waitForSignal(operation.signal, { timeoutMs: operation.timeoutMs })) ?? null;
  }
  if ('sleep' in operation) await context.sleep(operation.sleep, operation.ms);
  else if ('pause' in operation) await pause(context, operation.pause);
  else if (context.attempt === operation.snoozeIn) context.snooze(0);
  return null;
}

async function performRace(context: Context, rivals: readonly Operation[]): Promise<unknown> {
  const winner = await Promise.race(rivals.map((rival, index) => perform(context, rival).then(() => index)));
  appendFileSync(context.payload.file, `won-${winner} race\n`);
  return winner;
}

async function performCancellable(context: Context, { cancellable, cleanUp }: CancellableOperation): Promise<unknown> {
  try {
    return await perform(context, cancellable);
  } catch (error) {
    if (error instanceof JobCancelled) {
      for (const operation of cleanUp) await perform(context, operation);
    }
    throw error;
  }
}

function performStep(context: Context, operation: StepOperation): Promise<unknown> {
  const { step, retry, timeoutMs } = operation;
  return context.step(step, ({ key, signal }) => runStep(context, operation, key, signal), { retry, timeoutMs });
}

async function runStep(
  context: Context,
  { step, failsIn, meets, blocks, inside, copies }: StepOperation,
  key: string,
  signal: AbortSignal,
) {
  const { file } = context.payload;
  appendFileSync(file, `${step} ${key}\n`);
  while (meets !== undefined && !hasRun(file, meets)) {
    if (blocks) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_INTERVAL_MS);
    else await setTimeout(POLL_INTERVAL_MS, undefined, { signal });
  }
  if (context.attempt === failsIn) throw new ConformanceError(`${step} failed`);
  if (inside !== undefined) await perform(context, inside);
  return { attempt: context.attempt, text: copies === undefined ? undefined : step.repeat(copies) };
}

async function pause({ payload: { file }, signal }: Context, name: string): Promise<void> {
  appendFileSync(file, `${name} paused\n`);
  while (!readFileSync(file, 'utf8').includes(`${name} resumed\n`)) {
    await setTimeout(POLL_INTERVAL_MS, undefined, { signal });
  }
}

function hasRun(file: string, step: string): boolean {
  const lines = readFileSync(file, 'utf8').split('\n');
  return lines.some((line) => line.startsWith(`${step} `));
}

function describeError(error: Error): object {
  const { name, message } = error;
  if (error instanceof StepFailed) return { error: name, errorName: error.errorName, tries: error.tries };
  return name === 'ConformanceError' ? { error: name, message } : { error: name };
}
