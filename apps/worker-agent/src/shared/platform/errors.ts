import { TypedError } from '@synod/base';
import { errnoOf } from './platform.js';

export type GuardFacts =
  /** Another guard (the process that supervises jobs) is already running for this data directory. */
  | { readonly code: 'guardRunning'; readonly directory: string; readonly pid: number }
  | { readonly code: 'cgroupUnusable'; readonly path: string }
  | { readonly code: 'secretUnusable'; readonly secret: string }
  | { readonly code: 'variableUnusable'; readonly variable: string }
  | { readonly code: 'userUnknown'; readonly user: string }
  | { readonly code: 'userForbidden'; readonly user: string };

export class GuardError extends TypedError<GuardFacts> {}

const SHORTAGES = new Set(['EAGAIN', 'EMFILE', 'ENFILE', 'ENOMEM', 'ENOSPC', 'EDQUOT', 'EROFS', 'EIO']);

/** Whether the error means that the host ran out of a resource, so that the job may succeed on another host. */
export function isShortage(error: unknown): boolean {
  return SHORTAGES.has(errnoOf(error));
}
