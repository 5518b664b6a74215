import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';
import type { SynodClientError } from '../errors.js';
import { isTimeout } from './faults.js';

/** A timeout that fires this much too late shows that the event loop was blocked or saturated. */
const MIN_STALL_MS = 250;

/** The facts about a call that no coordinator has answered. */
export interface Silence {
  /** The error of the last try. */
  readonly fault: SynodClientError;
  /** The longest delay with which this process has noticed the timeout of a try. */
  readonly stallMs: number;
  /** Whether a coordinator was connected when a try timed out. */
  readonly wasConnected: boolean;
}

export interface Diagnosis {
  readonly reason: string;
  readonly problem: string;
  readonly advice: string;
}

/** Says why a call got no answer, and what to do. The cause may be in this process, while the cluster is healthy. */
export function diagnose({ fault, stallMs, wasConnected }: Silence): Diagnosis {
  if (/\bE[MN]FILE\b/.test(fault.message) || (!wasConnected && isOutOfDescriptors())) {
    return {
      reason: 'OUT_OF_DESCRIPTORS',
      problem: 'this process is out of file descriptors, and could not connect',
      advice: 'close files or connections, or raise its limit (ulimit -n)',
    };
  }
  if (isTimeout(fault) && stallMs >= MIN_STALL_MS) {
    return {
      reason: 'UNREACHABLE',
      problem: `the call timed out while this process was overloaded: its event loop ran ${Math.round(stallMs)} ms late`,
      advice: 'make fewer calls at a time, move blocking work to a thread, or give the process more CPU',
    };
  }
  if (wasConnected) {
    return {
      reason: 'UNREACHABLE',
      problem: 'a coordinator was connected, but did not answer in time',
      advice: 'the cluster, the network or this process is overloaded; see `synod cluster status`, or make fewer calls',
    };
  }
  return {
    reason: 'UNREACHABLE',
    problem: 'no coordinator could be reached',
    advice: 'start the cluster, or check the addresses',
  };
}

/** Tries to open a file, because a name lookup that lacks a descriptor fails without saying so. */
function isOutOfDescriptors(): boolean {
  try {
    closeSync(openSync(devNull, 'r'));
    return false;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'EMFILE' || code === 'ENFILE';
  }
}
