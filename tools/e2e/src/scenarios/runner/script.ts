// The handler that performs the scripts of scenarios. script.py is the same handler in Python.
import { setTimeout } from 'node:timers/promises';
import {
  defineHandler,
  JobCancelled,
  StepFailed,
  type DurableMethods,
  type DurableStepOptions,
  type HandlerJob,
  type LoopMethods,
  type RaceMethods,
  type ReceiveOptions,
  type RetryMethods,
  type SelectOptions,
  type StartedCall,
  type StateMethods,
  type TypedContext,
} from '@synod/client';

const POLL_INTERVAL_MS = 10;

type Script = readonly Operation[];
type Receive = ReceiveOptions & { receive: string; each?: string };
type Select = Omit<SelectOptions, 'calls'> & { select: string; calls?: string[] };
type Cancellable = { cancellable: Script; cleanUp: Script; swallow?: boolean };
type Operation =
  | (DurableStepOptions & { step: string; tries?: Script })
  | { note: string; tries?: Script }
  | Receive
  | { signal: string; timeoutMs?: number }
  | { sleep: string; ms: number }
  | { call: string; job: HandlerJob }
  | { callAll: string; jobs: HandlerJob[] }
  | { start: string; job: HandlerJob }
  | Select
  | { cancelCall: string; of: string }
  | { publish: unknown }
  | { patched: string }
  | { deployed: string; do: Script }
  | { restart: Script | 'same' }
  | { repeat: number; do: Script }
  | { try: Script }
  | Cancellable
  | { fail: string }
  | { retryAfterMs: number }
  | { snoozeMs: number }
  | { pause: string; ignoresStop?: boolean }
  | { value: unknown }
  | { read: keyof Context };

interface Payload {
  readonly own: string;
  readonly script: Script;
}

type Context = TypedContext<Payload> & DurableMethods & LoopMethods & RetryMethods & RaceMethods & StateMethods;

/** What the scripts of one scenario have noted, and which of their pauses have ended. */
interface Trace {
  readonly notes: string[];
  readonly resumed: Set<string>;
}

/** The calls that each attempt has started, by name. */
const startedCalls = new WeakMap<Context, Record<string, StartedCall>>();
const traces = new Map<string, Trace>();

export function traceOf(own: string): Trace {
  const trace = traces.get(own) ?? { notes: [], resumed: new Set() };
  traces.set(own, trace);
  return trace;
}

class ScriptError extends Error {
  override readonly name = 'ScriptError';
}

export const scriptHandler = defineHandler<Payload>('script').handler((context) =>
  // The type of a job spec allows bytes, which a script never has.
  performAll(context as Context, (context.payload as Payload).script),
);

async function performAll(context: Context, script: Script): Promise<unknown[]> {
  const outcomes: unknown[] = [];
  for (const operation of script) outcomes.push((await perform(context, operation, context.signal)) ?? null);
  return outcomes;
}

async function perform(context: Context, operation: Operation, signal: AbortSignal): Promise<unknown> {
  if ('step' in operation) {
    const { step: name, tries, ...options } = operation;
    return context.step(name, (step) => note(context, name, step.signal, tries), options);
  }
  if ('restart' in operation) {
    const { restart: script } = operation;
    return script === 'same' ? context.restart() : context.restart({ own: context.payload.own, script });
  }
  if ('note' in operation) return note(context, operation.note, signal, operation.tries);
  if ('receive' in operation) return receive(context, operation);
  if ('signal' in operation) return context.waitForSignal(operation.signal, { timeoutMs: operation.timeoutMs });
  if ('sleep' in operation) return context.sleep(operation.sleep, operation.ms);
  if ('call' in operation) return context.call(operation.call, operation.job);
  if ('callAll' in operation) return context.callAll(operation.callAll, operation.jobs);
  if ('start' in operation) return start(context, operation.start, operation.job);
  if ('select' in operation) return select(context, operation);
  if ('cancelCall' in operation)
    return (await context.cancelCall(operation.cancelCall, callOf(context, operation.of))).state;
  if ('publish' in operation) return context.publish(operation.publish);
  if ('patched' in operation) return (await context.patched(operation.patched)) ? 'new' : 'old';
  if ('deployed' in operation)
    return traceOf(context.payload.own).resumed.has(operation.deployed) ? performAll(context, operation.do) : null;
  if ('repeat' in operation) return repeat(context, operation.repeat, operation.do);
  if ('try' in operation) return performAll(context, operation.try).catch(describeError);
  if ('cancellable' in operation) return performCancellable(context, operation);
  if ('fail' in operation) throw new ScriptError(operation.fail);
  if ('retryAfterMs' in operation) return context.retry(operation.retryAfterMs);
  if ('snoozeMs' in operation) return context.snooze(operation.snoozeMs);
  if ('pause' in operation) return pause(context, operation.pause, operation.ignoresStop ? undefined : signal);
  if ('value' in operation) return operation.value;
  if ('read' in operation) return context[operation.read];
  throw new Error(`unknown operation: ${JSON.stringify(operation)}`);
}

async function note(context: Context, name: string, signal: AbortSignal, tries: Script = []): Promise<string> {
  const { notes } = traceOf(context.payload.own);
  const operation = tries[notes.filter((earlier) => earlier === name).length];
  notes.push(name);
  if (operation) await perform(context, operation, signal);
  return name;
}

async function receive(context: Context, { receive: name, each, ...options }: Receive): Promise<unknown[]> {
  const received = (await context.receive(name, options)).map(({ data }) => data);
  if (each === undefined) return received;
  for (const [index, data] of received.entries()) {
    await context.step(`${name}-${each}-${index}`, ({ signal }) => note(context, `${each} ${String(data)}`, signal));
  }
  return received;
}

async function start(context: Context, name: string, job: HandlerJob): Promise<void> {
  const call = await context.start(name, job);
  startedCalls.set(context, { ...startedCalls.get(context), [name]: call });
}

function callOf(context: Context, name: string): StartedCall {
  const call = startedCalls.get(context)?.[name];
  if (call === undefined) throw new Error(`the script has not started ${name}`);
  return call;
}

async function select(context: Context, { select: name, calls = [], ...options }: Select): Promise<unknown> {
  const first = await context.select(name, { ...options, calls: calls.map((callName) => callOf(context, callName)) });
  if (first.kind === 'call') return { call: first.call.name, result: first.result() };
  if (first.kind === 'message') return { message: first.message.data };
  return first.kind === 'signal' ? { signal: first.name, data: first.data } : 'timeout';
}

async function repeat(context: Context, count: number, script: Script): Promise<unknown[]> {
  const outcomes: unknown[] = [];
  for (let round = 1; round <= count; round++) {
    for (const operation of JSON.parse(JSON.stringify(script).replaceAll('{i}', String(round))) as Script) {
      const outcome = await perform(context, operation, context.signal);
      if ('receive' in operation && (outcome as unknown[]).length === 0) return outcomes;
      outcomes.push(outcome ?? null);
    }
  }
  return outcomes;
}

async function performCancellable(context: Context, { cancellable, cleanUp, swallow }: Cancellable): Promise<unknown> {
  try {
    return await performAll(context, cancellable);
  } catch (error) {
    if (!(error instanceof JobCancelled)) throw error;
    const outcomes = await performAll(context, cleanUp);
    if (swallow) return outcomes;
    throw error;
  }
}

async function pause(context: Context, name: string, signal: AbortSignal | undefined): Promise<void> {
  const { notes, resumed } = traceOf(context.payload.own);
  notes.push(name);
  while (!resumed.has(name)) {
    signal?.throwIfAborted();
    await setTimeout(POLL_INTERVAL_MS, undefined, { ref: false });
  }
}

function describeError(error: Error): object {
  if (error instanceof JobCancelled) throw error;
  const described = { error: error.name, message: error.message };
  return error instanceof StepFailed ? { ...described, errorName: error.errorName, tries: error.tries } : described;
}
