import { TypedError } from '@synod/base';
import type { Trial } from '../protocol/container-order.js';

export type ContainerFacts =
  /** The engine doesn't answer, or its client can't be started. */
  | { readonly code: 'engineUnavailable' }
  /** The engine's client exited with an error. */
  | { readonly code: 'engineFailed' }
  /** The job can't run as it is defined. Another host would refuse it too, or this host forbids it. */
  | { readonly code: 'containerRefused'; readonly exitCode: number | null }
  /** The host can't start a container that has nothing of the job's either. */
  | { readonly code: 'trialFailed'; readonly trial: Trial }
  | { readonly code: 'pullTimedOut' };

export class ContainerError extends TypedError<ContainerFacts> {}

export function hasCode(error: unknown, code: ContainerFacts['code']): error is ContainerError {
  return error instanceof ContainerError && error.code === code;
}

export function refusal(message: string, exitCode: number | null = null): ContainerError {
  return new ContainerError({ code: 'containerRefused', exitCode }, message);
}
