import {
  conditionWarnings,
  graphOf,
  ChildStates,
  isMarkedSucceeded,
  MAX_ITEMS,
  resultRoomWarning,
  resultWarning,
  stagesOf,
} from '@synod/jobs';
import type { ChildrenRecord, RunInputs, Step } from '@synod/jobs';
import { ENUM_NAMES, writeWaitTask } from '@synod/wire';
import type { WirePartsInput, WireStepStatusInput } from '@synod/wire';
import { awaitedRunToWire } from '../schedules/awaited-runs.js';

const MAX_RANGES = 100;
const UNKEPT_VALUES =
  'it has too many results and outputs to keep them all, so stored ones that no later step gets may expire early, counted from the end of their own jobs: download them in time, or raise --keep-values-for';

/** Converts the progress of a workflow's steps or an array's tasks. `steps` is undefined for an array. */
export function childrenToWire(
  parts: ChildrenRecord,
  steps: readonly Step[] | undefined,
  inputs: RunInputs | undefined,
): WirePartsInput {
  const { size, failure } = parts;
  const states = new ChildStates(size, parts.states);
  const turn = parts.turn === 'givenUp' || parts.turn === 'wanted' ? { turn: parts.turn } : {};
  const details =
    steps === undefined
      ? { failedIndexes: failedIndexes(states) }
      : { steps: stepsToWire(parts, states, steps, inputs) };
  const hasSucceeded = states.counts.succeeded + states.counts.skipped === size;
  const ofRoom = steps === undefined || hasSucceeded ? undefined : resultRoomWarning(steps, inputs, parts);
  const warning = [ofRoom, parts.hasUnkeptValues && UNKEPT_VALUES].filter(Boolean).join('; ');
  return {
    size,
    ...states.counts,
    failure,
    ...turn,
    ...details,
    ...(warning !== '' && { warning }),
  };
}

function stepsToWire(
  parts: ChildrenRecord,
  states: ChildStates,
  steps: readonly Step[],
  inputs: RunInputs | undefined,
): WireStepStatusInput[] {
  const ofConditions = conditionWarnings(parts, steps, inputs);
  const graph = graphOf(steps);
  const stages = stagesOf(graph);
  const notes = new Map(parts.notes.map((note) => [note.index, note]));
  return steps.map((step, index) => {
    const { name, needs, always } = step;
    const note = notes.get(index);
    const { jobId, reason, signal, awaited, allowedFailures } = note ?? {};
    const state = ENUM_NAMES.PartState[states.get(index)];
    const { task, description } = step.job;
    const isAwaiting = task.kind === 'wait' && task.schedule === undefined && states.get(index) === 'ready';
    const isNeeded = graph.behind[index]?.length !== 0;
    const warnings = [
      allowedFailures === undefined ? undefined : allowedFailureWarning(step, isNeeded, reason),
      ofConditions.get(index),
      note && resultWarning(step, note),
    ].filter((text) => text !== undefined);
    return {
      name,
      state,
      needs,
      always,
      description,
      allowedFailures,
      stage: stages.get(index),
      jobId,
      reason,
      warning: warnings.join('; ') || undefined,
      awaitedSignal: isAwaiting ? writeWaitTask(task) : undefined,
      ...(isMarkedSucceeded(note, states.get(index)) && { markedSucceeded: true }),
      signal: signal && { ...signal, data: '' },
      ...(awaited && { awaitedRun: awaitedRunToWire(awaited, states.get(index) !== 'ready') }),
    };
  });
}

function allowedFailureWarning({ job }: Step, isNeeded: boolean, reason = ''): string {
  const warning = `allowed failure: ${reason || 'it was cancelled'}`;
  if (!isNeeded || (job.array?.size ?? 0) <= MAX_ITEMS) return warning;
  return `${warning}; later steps can't see which, because the array has more than ${MAX_ITEMS} tasks`;
}

function failedIndexes(states: ChildStates): string {
  const ranges: [first: number, last: number][] = [];
  for (const { from, length, state } of states.runs()) {
    if (state !== 'failed') continue;
    const before = ranges.at(-1);
    if (before?.[1] === from - 1) before[1] += length;
    else if (ranges.length === MAX_RANGES) break;
    else ranges.push([from, from + length - 1]);
  }
  return ranges.map(([first, last]) => (first === last ? `${first}` : `${first}-${last}`)).join();
}
