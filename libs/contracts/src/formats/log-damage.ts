import { ContractError } from '../errors/errors.js';

/** Parses the bytes from offset `from` as JSON. On failure, throws the error that `damaged` creates. */
export function parseJsonFrom(
  bytes: Uint8Array,
  from: number,
  damaged: (detail: string, cause?: unknown) => Error,
): unknown {
  if (bytes.byteLength < from) throw damaged('too short');
  const text = Buffer.from(bytes.buffer, bytes.byteOffset + from, bytes.byteLength - from).toString('utf8');
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw damaged('not JSON', cause);
  }
}

export function unknownCommand(type: string, version: number): ContractError {
  return new ContractError(
    { code: 'unknownCommand', type, version },
    `The log holds a command of type ${type}, version ${version}, which this version of the program can't apply: run a newer one.`,
  );
}

export function damagedCommand(detail: string, cause?: unknown): ContractError {
  return new ContractError({ code: 'damagedCommand' }, `Bytes of the log are no command (${detail}).`, { cause });
}
