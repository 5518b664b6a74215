import { LINES_MAX, ENUM_NAMES } from '@synod/wire';
import type { WireGetJobLinesRequest } from '@synod/wire';
import { enumCodec } from '../enums.js';
import { FILTER_VALUE_RULE } from './job-filter.js';
import { enumValue } from '../validation/reader.js';
import { JOB_ID_RULE, OUTPUT_CURSOR_RULE } from '../validation/rules.js';
import { Violations } from '../validation/violations.js';

export type StreamName = keyof typeof ENUM_NAMES.LogStream;

export interface LinesQuery {
  readonly jobId: string;
  /** The number of the attempt whose output to read. Undefined selects the last attempt. */
  readonly attempt: number | undefined;
  /** The output stream to read. Undefined selects both stdout and stderr. */
  readonly stream: StreamName | undefined;
  /** The position in each stream to read from. Infinity means the end of the stream. */
  readonly place: Readonly<Record<StreamName, number>>;
  /** True if the request gave a position, even 0. */
  readonly hasPosition: boolean;
  /** Where to read in the output of a workflow or an array. Empty for its start, or its end when reading backwards. */
  readonly cursor: string;
  readonly backwards: boolean;
  readonly count: number;
  /** The text to search for, in lower case. An empty string matches all lines. */
  readonly search: string;
}

const DEFAULT_LINES = 200;
const readStream = enumValue(enumCodec(ENUM_NAMES.LogStream), undefined);

/** Validates a GetJobLines request and converts it to a query. Throws `invalidRequest` if it is invalid. */
export function jobLinesFromWire(request: WireGetJobLinesRequest): LinesQuery {
  const violations = new Violations();
  const rule = { min: 0, max: LINES_MAX, unit: 'lines' };
  const tail = violations.integer('', 'tail', request.tail, rule);
  const limit = violations.integer('', 'limit', request.limit, rule);
  if (tail > 0 && limit > 0)
    violations.add('', 'limit', 'counts from the front and tail from the end: give one of them');
  const position = (field: string, value: string | undefined): number =>
    value === undefined && tail > 0 ? Infinity : violations.unsigned('', field, value);
  const query = {
    jobId: violations.text('', 'job_id', request.jobId, JOB_ID_RULE),
    attempt: request.attempt || undefined,
    stream: readStream(request.stream, violations, '', 'stream'),
    place: {
      stdout: position('stdout_position', request.stdoutPosition),
      stderr: position('stderr_position', request.stderrPosition),
    },
    hasPosition: (request.stdoutPosition ?? request.stderrPosition) !== undefined,
    cursor: violations.text('', 'cursor', request.cursor, OUTPUT_CURSOR_RULE),
    backwards: tail > 0,
    count: tail || limit || DEFAULT_LINES,
    search: violations.text('', 'search', request.search, FILTER_VALUE_RULE).toLowerCase(),
  };
  violations.throwIfAny();
  return query;
}
