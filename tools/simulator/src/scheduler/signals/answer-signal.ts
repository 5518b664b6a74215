import { signalRequestFromWire } from '@synod/contracts';
import { signalStep, workflowsFeature } from '@synod/coordinator';
import type { Command, CommandReply } from '@synod/jobs';
import { ENUM_NAMES } from '@synod/wire';
import { unary } from '../cluster/answers.js';
import { METHODS } from '../cluster/methods.js';
import type { CallEnd } from '../cluster/streams.js';

interface SignalModules {
  readonly kernel: Parameters<typeof workflowsFeature>[0];
  readonly propose: (command: Command) => Promise<CommandReply>;
  readonly readPoint: () => Promise<unknown>;
}

/** Handles the SignalJob RPC with the coordinator's real code. */
export function answerSignal(end: CallEnd, { kernel, propose, readPoint }: SignalModules): void {
  const { findJob } = workflowsFeature(kernel, { findJob: kernel.findJob }).exports;
  unary(end, METHODS.signalJob, async (request) => {
    const outcome = await signalStep({ findJob, propose, readPoint }, signalRequestFromWire(request));
    return { outcome: ENUM_NAMES.SignalOutcome[outcome] };
  });
}
