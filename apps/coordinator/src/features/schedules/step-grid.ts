import { ChildStates, graphOf, stagesOf, stepsOf } from '@synod/jobs';
import type { JobRecord, PartState, Step } from '@synod/jobs';
import type { WireStepHistoryInput } from '@synod/wire';

/** The most step states in one response. */
export const MAX_CELLS = 25_000;

const LETTERS: Readonly<Record<PartState, string>> = {
  waiting: 'w',
  ready: 'q',
  running: 'r',
  succeeded: 's',
  failed: 'f',
  cancelled: 'c',
  skipped: 'k',
};
const AWAITING_SIGNAL = 'a';
const AWAITING_OTHER_RUN = 'o';
const POLLING = 'l';
const WITH_FAILED_ITEMS = 'p';
const ABSENT = '-';

/** Collects the states of steps by name, so that runs of different definitions line up. */
export class StepGrid {
  private readonly rows = new Map<string, string>();
  private runs = 0;

  /** Adds a run as the next column. Returns false and adds nothing if the grid is full. The first run always fits. */
  add(run: JobRecord): boolean {
    const column = columnOf(run);
    const newRows = column.filter(({ name }) => !this.rows.has(name)).length;
    if (this.runs > 0 && (this.rows.size + newRows) * (this.runs + 1) > MAX_CELLS) return false;
    for (const { name, letter } of column) {
      this.rows.set(name, (this.rows.get(name) ?? '').padEnd(this.runs, ABSENT) + letter);
    }
    this.runs += 1;
    return true;
  }

  toWire(): WireStepHistoryInput[] {
    return [...this.rows].map(([name, states]) => ({ name, states: states.padEnd(this.runs, ABSENT) }));
  }
}

/** The steps of a run in the order of their dependencies. Empty unless the run is a workflow. */
function columnOf({ spec, parts }: JobRecord): { name: string; letter: string }[] {
  const steps = stepsOf(spec);
  if (steps.length === 0) return [];
  const states = new ChildStates(steps.length, parts?.states);
  const stages = stagesOf(graphOf(steps));
  const allowed = new Set(parts?.notes.filter((note) => note.allowedFailures !== undefined).map(({ index }) => index));
  return steps
    .map(({ name, job }, index) => {
      const state = states.get(index);
      const letter = state === 'ready' ? letterOfReady(job) : LETTERS[state];
      const hasFailedItems = state === 'succeeded' && allowed.has(index);
      return { name, letter: hasFailedItems ? WITH_FAILED_ITEMS : letter, stage: stages.get(index) ?? 0 };
    })
    .sort((left, right) => left.stage - right.stage);
}

function letterOfReady({ task, poll }: Step['job']): string {
  if (task.kind !== 'wait') return poll === undefined ? LETTERS.ready : POLLING;
  return task.schedule === undefined ? AWAITING_SIGNAL : AWAITING_OTHER_RUN;
}
