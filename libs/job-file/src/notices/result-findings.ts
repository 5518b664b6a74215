// Finds the paths that expect more of a step than its result, such as its exit status, its state or what it has printed.
import type { ExecTaskSpec, JobSpec, StepSpec } from '@synod/client';
import { comparisonsIn, exitStatusAdvice, looksForExitStatus, STATE_FIELD } from '@synod/contracts';
import { commandWords } from './command-words.js';
import type { Finding } from './finding.js';

/** A path in a step's `when`, `forEach` or `with`. */
interface ReadPath {
  readonly key: Finding['key'];
  /** The first name of the path, which may also be `params` or `item`. */
  readonly step: string;
  readonly path: readonly string[];
  /** The value that a condition compares with. */
  readonly literal?: string;
}

const STATE = /^(?:succeeded|success|failed|failure|errored|skipped|cancell?ed)$/i;
/** Argo's conditions have `step.Succeeded`. */
const STATE_AS_FIELD = /^(?:Succeeded|Failed|Errored|Skipped)$/;
const PRINTED_PATH = /^(?:stdout|stderr|outputs\.(?:result|parameters)|return_value)\b/;
/** Matches the fields of a request's result, and those of the list that a step with items returns. */
const RESPONSE_FIELD = /^(?:status|url|headers|body|bodyBase64|truncated|length|\d+)$/;
/** A shell line that only prints, and so can't write a result. */
const ONLY_PRINTS = /^\s*(?:echo|printf) [^|;&>\n]*\s*$/;

function pathsReadBy({ when, forEach, items, job }: StepSpec): ReadPath[] {
  const pathAt = (key: Finding['key'], text: string): ReadPath => {
    const [step = '', ...path] = text.split('.');
    return { key, step, path };
  };
  const given = Object.entries(job.workflow?.paramPaths ?? {}).map(([name, text]) => pathAt(['with', name], text));
  return [
    ...comparisonsIn(when).map(({ step, path, literal }) => ({ key: ['when'], step, path, literal })),
    ...(forEach ? [pathAt(['forEach'], forEach)] : []),
    ...given.filter(({ step }) => step !== 'item' || !(forEach || items)),
  ];
}

/** `siblings` has the steps of the step's workflow by name. */
export function resultFindings(step: StepSpec, siblings: ReadonlyMap<string, StepSpec>): Finding[] {
  return pathsReadBy(step).flatMap((read) => {
    const source = siblings.get(read.step);
    const doubt = source && doubtAbout(read, source.job);
    if (doubt === undefined) return [];
    return [{ key: read.key, text: `reads ${[read.step, ...read.path].join('.')}, ${doubt}` }];
  });
}

/** A handler may return any field, so it gets no notice. Neither does a command that names the field. */
function doubtAbout(read: ReadPath, { exec, http, workflow }: JobSpec): string | undefined {
  if (workflow !== undefined && !workflow.result)
    return `but ${read.step} is a workflow that returns nothing: name one of its steps with result:`;
  if (http !== undefined) return requestDoubt(read);
  if (exec === undefined) return undefined;
  const code = codeOf(exec);
  if (code.includes('SYNOD_RESULT') && code.includes(read.path[0] ?? '')) return undefined;
  return commandDoubt(read) ?? stateDoubt(read) ?? printDoubt(read, exec);
}

function commandDoubt({ step, path }: ReadPath): string | undefined {
  if (looksForExitStatus({ step, path })) return `which is ${exitStatusAdvice({ step, path })}`;
  if (!PRINTED_PATH.test(path.join('.'))) return undefined;
  return `which is a field of ${step}'s result, not its output: let the command write to $SYNOD_RESULT, and read ${step}`;
}

function stateDoubt({ step, path: [field = ''], literal = '' }: ReadPath): string | undefined {
  if (!STATE_AS_FIELD.test(field) && !(STATE_FIELD.test(field) && STATE.test(literal))) return undefined;
  return `which is a field of ${step}'s result, not its state: write needs: {${step}: failed}, or succeeded, ran or finished`;
}

function requestDoubt({ step, path }: ReadPath): string | undefined {
  const [field] = path;
  if (field === undefined || RESPONSE_FIELD.test(field)) return undefined;
  return `but the result of a request has the fields status and body: read ${step}.status, or ${step}.body.${path.join('.')}`;
}

function printDoubt({ step }: ReadPath, exec: ExecTaskSpec): string | undefined {
  const code = commandWords(exec).shellTexts.join('\n');
  if (!ONLY_PRINTS.test(code) || code.includes('SYNOD_RESULT')) return undefined;
  return `but ${step} only prints, and that is no result: end its command with > "$SYNOD_RESULT"`;
}

function codeOf({ command, args = [], script = '' }: ExecTaskSpec): string {
  return [command, ...args, script].join('\n');
}
