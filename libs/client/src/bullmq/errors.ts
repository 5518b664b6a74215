import { SynodClientError, type SynodClientErrorCode } from '../index.js';

/** Returns the error for a part of BullMQ that this backend doesn't have. */
export function refusal(what: string, alternative: string): Error {
  return Object.assign(new Error(`${what} is not supported on Synod: ${alternative}`), { code: 'SYNOD_UNSUPPORTED' });
}

export function refuse(what: string, alternative: string): never {
  throw refusal(what, alternative);
}

const warned = new Set<string>();

/** Warns once that something works differently than on Redis. `message` must not vary with the job. */
export function warn(message: string): void {
  if (warned.has(message)) return;
  warned.add(message);
  process.emitWarning(message, { type: 'SynodWarning', code: 'SYNOD_BULLMQ_DIFFERS' });
}

export function hasCode(error: unknown, ...codes: SynodClientErrorCode[]): error is SynodClientError {
  return error instanceof SynodClientError && codes.includes(error.code);
}

/** Returns a rejection handler that turns errors with these codes into `undefined`. */
export function ignoring(...codes: SynodClientErrorCode[]): (error: unknown) => undefined {
  return (error) => {
    if (!hasCode(error, ...codes)) throw error;
  };
}

/** Returns a rejection handler that warns and returns `replacement` if a stored value has expired. */
export function ifExpired<Value>(replacement: Value): (error: unknown) => Value {
  return (error) => {
    if (!hasCode(error, 'notFound') || error.facts.reason !== 'VALUE_EXPIRED') throw error;
    warn(
      "A finished job's large data or return value has expired, and reads as null. Raise --keep-values-for to keep it longer.",
    );
    return replacement;
  };
}

const MAX_CONFLICTS = 20;

/** Repeats a read and its conditional write while somebody else changes the same thing in between. */
export async function retryOnConflict<Result>(change: () => Promise<Result>): Promise<Result> {
  for (let conflicts = 0; ; conflicts += 1) {
    try {
      return await change();
    } catch (error) {
      if (!hasCode(error, 'aborted') || conflicts === MAX_CONFLICTS) throw error;
    }
  }
}

// Programs recognize the following errors by the texts and codes that BullMQ's own backends give them.

export function missingJob(id: string, command: string): Error {
  return Object.assign(new Error(`Missing key for job ${id}. ${command}`), { code: -1 });
}

export function missingLock(id: string, command: string): Error {
  return Object.assign(new Error(`Missing lock for job ${id}. ${command}`), { code: -2 });
}

export function wrongState(id: string, state: string, command: string): Error {
  return Object.assign(new Error(`Job ${id} is not in the ${state} state. ${command}`), { code: -3 });
}

export function ownedByScheduler(id: string): Error {
  const message = `Job ${id} belongs to a job scheduler and cannot be removed directly. removeJob`;
  return Object.assign(new Error(message), { code: -8 });
}

export function connectionClosed(): Error {
  return new Error('Connection is closed.');
}
