import type { AttemptEnd, Output, ValueRef } from '@synod/jobs';
import { OUTPUT_PATH_MAX_BYTES, OUTPUTS_MAX, OUTPUTS_MAX_BYTES, VALUE_MAX_BYTES } from '@synod/wire';
import type { WireAttemptEnd } from '@synod/wire';
import type { Reader } from '../validation/reader.js';
import { pathOf, shown } from '../validation/violations.js';
import type { TextRule, Violations } from '../validation/violations.js';

// Validates references to stored values, and the outputs of commands (ADR 0091).

const SHA256_RULE: TextRule = {
  maxCharacters: 64,
  pattern: /^[0-9a-f]{64}$/,
  form: 'the 64 hexadecimal digits that the upload returned',
  required: true,
};

const valueRefReader =
  (minBytes: number, maxBytes: number): Reader<ValueRef> =>
  (wire, prefix, violations) => {
    const given = wire as { readonly sha256?: unknown; readonly sizeBytes?: unknown };
    const sha256 = violations.text(prefix, 'sha256', given.sha256, SHA256_RULE);
    const sizeBytes = Number(given.sizeBytes ?? 0);
    if (!Number.isSafeInteger(sizeBytes) || sizeBytes < minBytes || sizeBytes > maxBytes) {
      violations.add(prefix, 'size_bytes', `must be from ${minBytes} to ${maxBytes}, not ${sizeBytes}`);
    }
    return { sha256, sizeBytes };
  };

/** Reads a reference to a payload or a result. */
export const readValueRef = valueRefReader(1, VALUE_MAX_BYTES);
const readFileRef = valueRefReader(0, OUTPUTS_MAX_BYTES);

/** Says what to do about a value that is too large to be sent inline. `hasValueStore` is undefined if it is unknown. */
export function uploadAdvice(refField: string, hasValueStore?: boolean): string {
  if (hasValueStore === false) return 'start the coordinators with --value-store to allow larger ones';
  const advice = `upload it with UploadValue (POST /v1/values), and give ${refField} instead`;
  return hasValueStore ? advice : `${advice}, which needs coordinators with --value-store`;
}

/** Validates the `outputs` of a command. Paths are refused rather than normalized, so that they stay as they were given. */
export function readOutputPaths(value: unknown, prefix: string, violations: Violations): readonly string[] {
  const paths = violations.list(prefix, 'outputs', value, OUTPUTS_MAX);
  const valid: string[] = [];
  for (const [index, path] of paths.entries()) {
    const problem = typeof path === 'string' ? (pathProblem(path) ?? overlapProblem(path, valid)) : 'must be text';
    if (problem === undefined) valid.push(path as string);
    else violations.add(prefix, `outputs[${index}]`, problem);
  }
  return valid;
}

function pathProblem(path: string): string | undefined {
  if (path === '') return 'is empty: name a file or a directory';
  if (Buffer.byteLength(path) > OUTPUT_PATH_MAX_BYTES) return `is longer than ${OUTPUT_PATH_MAX_BYTES} bytes`;
  if (/\p{Cc}/u.test(path)) return 'must be without control characters';
  if (path.startsWith('/')) return "is absolute: give a path relative to the command's working directory";
  const segments = path.split('/');
  if (segments.includes('..')) return `contains "..": give a path inside the command's working directory`;
  const normalized = segments.filter((segment) => segment !== '' && segment !== '.').join('/');
  if (normalized === '') return 'is the working directory itself: name the files or directories in it';
  return normalized === path ? undefined : `is not normalized: write ${shown(normalized)}`;
}

function overlapProblem(path: string, earlier: readonly string[]): string | undefined {
  if (earlier.includes(path)) return 'is listed twice: keep one';
  const other = earlier.find((it) => path.startsWith(`${it}/`) || it.startsWith(`${path}/`));
  return other === undefined
    ? undefined
    : `overlaps ${shown(other)}: a directory includes everything in it, so keep one`;
}

/** Reads the stored result and the outputs in the report of an attempt that has succeeded. */
export function readStoredResults(
  wire: Pick<WireAttemptEnd, 'result' | 'resultRef' | 'outputs'>,
  violations: Violations,
): Pick<AttemptEnd, 'resultRef' | 'outputs'> {
  const resultRef = wire.resultRef && readValueRef(wire.resultRef, 'result_ref', violations);
  if (resultRef && wire.result.length > 0 && wire.result.length !== resultRef.sizeBytes) {
    violations.add('', 'result_ref', 'is given together with a result of another size');
  }
  const outputs = readOutputs(wire.outputs, violations);
  return { ...(resultRef && { resultRef }), ...(outputs.length > 0 && { outputs }) };
}

function readOutputs(wires: WireAttemptEnd['outputs'], violations: Violations): readonly Output[] {
  readOutputPaths(
    wires.map(({ path }) => path),
    '',
    violations,
  );
  if (violations.any) return [];
  const outputs = wires.map(({ path, value, isDirectory, executable }, index): Output => ({
    path,
    value: readFileRef(value ?? {}, pathOf(`outputs[${index}]`, 'value'), violations),
    ...(isDirectory && { isDirectory }),
    ...(executable && { executable }),
  }));
  const sizeBytes = outputs.reduce((sum, { value }) => sum + value.sizeBytes, 0);
  if (sizeBytes > OUTPUTS_MAX_BYTES) {
    violations.add('', 'outputs', `take ${sizeBytes} bytes together; at most ${OUTPUTS_MAX_BYTES} are allowed`);
  }
  return outputs;
}
