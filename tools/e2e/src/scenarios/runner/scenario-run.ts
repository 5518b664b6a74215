import { untilWithin } from '../../harness/until.js';
import { mismatches } from './match.js';
import { isFields, mapFields, type Fields } from './table.js';
import { WAIT_LIMIT_MS, type Call, type Outcome, type Target } from './target.js';

export const METHODS_WITH_FILTER = new Set(['list', 'listJobs', 'count', 'cancelMany', 'deleteMany']);

/** Performs the actions of one scenario on one target, and checks their outcomes. */
export class ScenarioRun {
  private readonly variables = new Map<string, string>();

  constructor(
    private readonly target: Target,
    private readonly own: string,
  ) {
    this.variables.set('own', own);
  }

  /** Returns the first action that went wrong, followed by its problems. The list is empty if all went well. */
  async problemsOf(actions: readonly Fields[]): Promise<string[]> {
    for (const [index, action] of actions.entries()) {
      const problems = await this.perform(this.expand(action) as Fields);
      if (problems.length > 0) return [`action ${index + 1}: ${JSON.stringify(action)}`, ...problems];
    }
    return [];
  }

  private async perform(action: Fields): Promise<string[]> {
    const { with: options, as: names, expect: _expect, refused: _refused, topic, data, field, ...rest } = action;
    const [method, ...others] = Object.keys(rest);
    if (method === undefined || others.length > 0) return ['an action must name exactly one method'];
    const given = rest[method];
    if (method === 'invalid') {
      return this.perform({ submit: given, refused: { code: 'invalidArgument', field: { contains: field } } });
    }
    if (method === 'elapse') return elapse(Number(given));
    if (method === 'ran') return this.checkNotes(given);
    if (method === 'untilRan') return this.runJobsUntil(() => this.checkNotes(given));
    if (method === 'until') {
      return this.runJobsUntil(async () => checkOutcome(await this.target({ method: 'get', argument: given }), action));
    }
    const argument = METHODS_WITH_FILTER.has(method) ? { queue: this.own, ...(given as Fields) } : given;
    const outcome = await this.target({ method, argument, options, topic, data } as Call);
    if (names !== undefined) this.remember([names].flat() as string[], [outcome.answer].flat());
    return checkOutcome(outcome, action);
  }

  private async checkNotes(expected: unknown): Promise<string[]> {
    const notes = (await this.target({ method: 'notes' })).answer as string[];
    if (!isFields(expected)) return mismatches(notes, expected, 'ran');
    const counts = mapFields(expected, (_, name) => notes.filter((note) => note === name).length);
    return mismatches(counts, expected, 'ran');
  }

  private async runJobsUntil(check: () => Promise<string[]>): Promise<string[]> {
    let problems: string[] = [];
    try {
      return await untilWithin(
        'the expected state',
        async () => {
          const { refusal } = await this.target({ method: 'runJobs' });
          if (refusal) return [refusal.message];
          problems = await check();
          return problems.length === 0 ? problems : undefined;
        },
        WAIT_LIMIT_MS,
      );
    } catch (error) {
      return [String(error), ...problems];
    }
  }

  private remember(names: readonly string[], answers: readonly unknown[]): void {
    for (const [index, name] of names.entries()) {
      const answer = answers[index];
      const jobId = isFields(answer) ? answer.jobId : answer;
      if (typeof jobId === 'string') this.variables.set(name, jobId);
    }
  }

  /** Fills in the variables, and turns each job with a `script` into a handler job. Expected values hold no jobs. */
  private expand(value: unknown, isExpected = false): unknown {
    if (isFields(value) && typeof value.inMs === 'number') return Date.now() + value.inMs;
    if (isFields(value) && typeof value.characters === 'number') return 'x'.repeat(value.characters);
    if (typeof value === 'string') return value.replace(/\$([a-z]\w*)/g, (_, name: string) => this.variable(name));
    if (Array.isArray(value)) return value.map((item) => this.expand(item, isExpected));
    if (!isFields(value)) return value;
    const fields = mapFields(value, (item, name) => this.expand(item, isExpected || name === 'expect'));
    const { script, handler, ...options } = fields;
    if (isExpected || !Array.isArray(script)) return fields;
    const task = { handler: 'script', json: { own: this.own, script }, ...(handler as Fields | undefined) };
    return { queue: this.own, handler: task, ...options };
  }

  private variable(name: string): string {
    const value = this.variables.get(name);
    if (value === undefined) throw new Error(`no earlier action has given a job the name ${name}`);
    return value;
  }
}

/** Waits until the wall clock, which all targets read, has advanced by more than this. */
function elapse(durationMs: number): Promise<string[]> {
  const endMs = Date.now() + durationMs;
  return untilWithin('the time to pass', () => (Date.now() > endMs ? [] : undefined), WAIT_LIMIT_MS);
}

function checkOutcome({ answer, refusal }: Outcome, { expect, refused }: Fields): string[] {
  if (refused !== undefined) return refusal ? mismatches(refusal, refused, 'refusal') : ['the call was accepted'];
  if (refusal) return [`the call was refused: ${JSON.stringify(refusal)}`];
  return expect === undefined ? [] : mismatches(answer, expect, 'answer');
}
