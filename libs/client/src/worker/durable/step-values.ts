import { types } from 'node:util';
import { JOURNAL_VALUE_MAX_BYTES, PAYLOAD_MAX_BYTES } from '@synod/wire';
import { parseJson } from '../../values/read-json.js';
import { inputText, warnOfLosses, writeJson, type WrittenJson } from '../../values/write-json.js';
import { sizeProblem } from '../stored-values/too-large.js';
import { DurableStepError } from './errors.js';

export interface StepOwner {
  readonly handlerName: string;
  /** If true, messages name no field of a value, because keys can be data. */
  readonly hasSecretPayload: boolean;
  /** Whether the cluster has a value store. */
  readonly hasStore: boolean;
}

/**
 * Encodes a step's result as JSON, and warns of the fields that lose content. `undefined` becomes an empty text.
 * @throws DurableStepError if JSON can't hold the value, or if it is too large
 */
export function encodeStepValue(
  name: string,
  value: unknown,
  { handlerName, hasSecretPayload, hasStore }: StepOwner,
): string {
  if (value === undefined) return '';
  const { text, losses } = writeResult(name, value, hasSecretPayload);
  // The warning doesn't name the step, because a loop over many steps would then warn for each of them.
  const place = { name: 'result', owner: `a step of the handler ${handlerName}`, isSecret: hasSecretPayload };
  warnOfLosses(place, losses);
  const tooLarge = sizeProblem(Buffer.byteLength(text), JOURNAL_VALUE_MAX_BYTES, hasStore);
  if (tooLarge === undefined) return text;
  throw new DurableStepError(`the result of the step "${name}" ${tooLarge}`);
}

export function decodeValue(text: string): unknown {
  return text === '' ? undefined : parseJson(text);
}

function writeResult(name: string, value: unknown, isSecret: boolean): WrittenJson {
  try {
    return writeJson(value, 'result');
  } catch (error) {
    const problem = isSecret ? "result can't be written as JSON" : (error as Error).message;
    throw new DurableStepError(`the step "${name}" has run, but its ${problem}`);
  }
}

/**
 * Encodes the argument of `restart`. Bytes stay unchanged, and other values become JSON.
 * @throws DurableStepError if JSON can't hold the value, or if it is too large
 */
export function encodeRestartPayload(payload: unknown, owner: StepOwner): Uint8Array {
  const bytes = Buffer.from(types.isUint8Array(payload) ? payload : writePayload(payload, owner));
  const tooLarge =
    owner.hasSecretPayload && bytes.length > PAYLOAD_MAX_BYTES
      ? `has ${bytes.length} bytes, but a secret payload may have ${PAYLOAD_MAX_BYTES}: store the data and pass where`
      : sizeProblem(bytes.length, PAYLOAD_MAX_BYTES, owner.hasStore);
  if (tooLarge === undefined) return bytes;
  throw new DurableStepError(`the payload of restart ${tooLarge}`);
}

function writePayload(payload: unknown, { hasSecretPayload }: StepOwner): string {
  try {
    return inputText(payload, 'payload', hasSecretPayload);
  } catch (error) {
    throw new DurableStepError(`the job can't restart, because its ${(error as Error).message}`);
  }
}
