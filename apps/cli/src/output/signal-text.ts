import type { Job, Parts, StepStatus, WaitTaskSpec } from '@synod/client';
import { signalText } from '@synod/wire/display';
import { localTime } from './times.js';

const MAX_SHOWN_STEPS = 10;

type SignalledStep = Pick<StepStatus, 'name' | 'state' | 'awaitedSignal' | 'awaitedSignalName' | 'signal'>;
type InnerSignal = NonNullable<Parts['innerSignals']>[number];

/** Formats a step's prompt in one line, with a leading separator. Empty if the step has no prompt. */
export function promptText({ prompt }: WaitTaskSpec): string {
  return prompt ? `: ${JSON.stringify(prompt)}` : '';
}

/** Says that a step waits for a signal, or which signal it was given. Empty for other steps. */
export function stepSignalText({ awaitedSignal, awaitedSignalName, signal, state }: SignalledStep): string {
  const awaited = awaitedSignalName === undefined ? 'a signal' : `the signal ${awaitedSignalName}`;
  if (awaitedSignal !== undefined) return `waits for ${awaited}${promptText(awaitedSignal)}`;
  return signal === undefined ? '' : signalText(signal) + useText(state);
}

/** Whether the job is a workflow in which nothing can happen until a step gets a signal. */
export function awaitsOnlySignals({ parts }: Job): boolean {
  if (parts === undefined || parts.ready === 0 || parts.running > 0) return false;
  return parts.steps.filter(({ awaitedSignal }) => awaitedSignal !== undefined).length === parts.ready;
}

/** Returns the commands that give a workflow's waiting steps their signals. */
export function signalCommands({ jobId, parts }: Job): string[] {
  const waiting = parts?.steps.filter(({ awaitedSignal }) => awaitedSignal !== undefined) ?? [];
  const inner = parts?.innerSignals?.map(asStep) ?? [];
  return [...waiting, ...inner].slice(0, MAX_SHOWN_STEPS).map((step) => stepSignalCommand(jobId, step));
}

function asStep({ step, prompt, signalName }: InnerSignal): SignalledStep {
  return { name: step, state: 'ready', awaitedSignal: { prompt }, awaitedSignalName: signalName };
}

function stepSignalCommand(workflowId: string, { name, awaitedSignalName }: SignalledStep): string {
  const step = `${workflowId}.${name}`;
  return signalCommand(awaitedSignalName === undefined ? step : `${step}.${awaitedSignalName}`);
}

/** Returns the lines of `job show` about the signal of a `wait` step, or the signals of a workflow's steps. */
export function signalLines(job: Job): [string, string][] {
  const { jobId, parent, part, state, signal, parts, waitReason, waitsUntilMs } = job;
  if (signal !== undefined) return [['signal', `${signalText(signal)} (${localTime(signal.atMs)})${useText(state)}`]];
  // A handler's wait for a signal is described with its journal.
  if (waitReason === 'signal' && job.journal === undefined) {
    const until = waitsUntilMs ? `, until ${localTime(waitsUntilMs)}` : '';
    return [['waits for', `a signal${until}\n${signalCommand(`${parent}.${part}`)}`]];
  }
  const steps = parts?.steps ?? [];
  const named = (step: StepStatus) => [step.name, step] as const;
  const waiting = steps.filter(({ awaitedSignal }) => awaitedSignal !== undefined).map(named);
  const inner = parts?.innerSignals?.map((wait) => [wait.displayName, asStep(wait)] as const) ?? [];
  const signalled = steps.filter((step) => step.signal !== undefined).map(named);
  return [...waiting, ...inner, ...signalled].slice(0, MAX_SHOWN_STEPS).map(([name, step]) => {
    const command = step.awaitedSignal === undefined ? '' : `\n${stepSignalCommand(jobId, step)}`;
    return ['signal', `step ${name} ${stepSignalText(step)}${command}`];
  });
}

/** Returns the command that signals `ID.NAME`, which is a workflow's step or a handler's wait. */
export function signalCommand(target: string): string {
  return `synod job signal ${target} [--data JSON] [--reject]`;
}

/** Notes that a signal has not taken effect, given the state of its step. */
function useText(state: Job['state'] | StepStatus['state']): string {
  if (state === 'waiting') return '; kept until its turn';
  return state === 'cancelled' || state === 'skipped' ? '; not used' : '';
}
