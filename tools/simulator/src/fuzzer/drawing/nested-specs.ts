// Nested workflows whose parameters, items and results fit together. Requests whose fields are drawn independently
// hardly ever pass a value through two levels.
import { NESTING_MAX_LEVELS } from '@synod/wire';
import type { WireJobSpecInput, WireStepInput } from '@synod/wire';
import { HANDLERS, NESTING_QUEUE, QUEUES } from '../world.js';
import type { Dice } from './dice.js';
import { stepName } from './field-hints.js';
import type { Situation } from './situation.js';

const ITEMS = ['1', '2', '{"rows": 3}'];
const APPROVAL: WireStepInput = { job: { wait: {} } };
const TIMEOUT: WireStepInput = { job: { wait: { timeoutMs: 1 } } };

/** Draws a workflow with at least one nested step. Every level declares the parameter `p0`. */
export function drawNestedWorkflow(situation: Situation): WireJobSpecInput {
  const { dice } = situation;
  return { ...drawWorkflow(situation, 0), queue: dice.chance(0.8) ? NESTING_QUEUE : dice.pick(QUEUES) };
}

/**
 * Draws a workflow that needs no worker, so that it soon ends and can be retried: an optional approval, nested approvals,
 * and a last step that times out.
 */
export function drawApprovals({ dice }: Situation): WireJobSpecInput {
  const nested = (levels: number): WireStepInput => ({
    job: { workflow: { steps: [{ name: stepName(0), ...(levels > 1 ? nested(levels - 1) : APPROVAL) }] } },
    ...(dice.chance(0.6) && { items: ITEMS.slice(0, dice.integer(1, 2)) }),
  });
  const chain = [...(dice.chance(0.4) ? [APPROVAL] : []), nested(dice.integer(1, NESTING_MAX_LEVELS)), TIMEOUT];
  const steps = chain.map((step, index) => ({
    ...step,
    name: stepName(index),
    ...(index > 0 && { needs: { [stepName(index - 1)]: 'succeeded' } }),
  }));
  return { workflow: { steps }, params: [{ name: 'p0', default: '1' }], queue: NESTING_QUEUE };
}

function drawWorkflow(situation: Situation, level: number): WireJobSpecInput {
  const { dice } = situation;
  const count = dice.integer(1, level === 0 ? 3 : 2);
  const hasNestedStep = level === 0 || (level < NESTING_MAX_LEVELS && dice.chance(0.5));
  const nestedIndex = hasNestedStep ? dice.integer(0, count - 1) : undefined;
  const steps = Array.from({ length: count }, (_, index) => drawStep(situation, level, index, index === nestedIndex));
  const result = level > 0 && dice.chance(0.7) ? stepName(dice.integer(0, count - 1)) : '';
  return {
    workflow: { steps, result },
    params: [{ name: 'p0', default: '1', ...(dice.chance(0.3) && { type: 'PARAMETER_TYPE_INTEGER' }) }],
    ...(dice.chance(0.15) && { startToCloseTimeoutMs: dice.pick([1_000, 5_000]) }),
  };
}

function drawStep(situation: Situation, level: number, index: number, isNested: boolean): WireStepInput {
  const { dice } = situation;
  const earlier = index > 0 && dice.chance(0.8) ? stepName(dice.integer(0, index - 1)) : undefined;
  const loop = dice.chance(isNested ? 0.6 : 0.2) ? drawLoop(situation, level, earlier) : undefined;
  const paths = ['params.p0', ...(earlier ? [`${earlier}.rows`] : []), ...(loop ? ['item', 'item', 'item.rows'] : [])];
  const job = isNested ? withParameter(dice, drawWorkflow(situation, level + 1), paths) : drawTask(situation, !loop);
  const array = loop && dice.chance(0.5) && { maxRunning: dice.integer(1, 2), maxFailed: dice.integer(0, 1) };
  const takesKey = !isNested && !job.wait && dice.chance(dice.habit('keys from paths', [0, 0.7]));
  const key = takesKey && { limitKeyFrom: dice.pick(loop ? ['item', 'item', 'item.rows'] : ['params.p0']) };
  return {
    name: stepName(index),
    job: { ...job, ...key, ...(array && { array }), ...(dice.chance(0.1) && { queue: dice.pick(QUEUES) }) },
    ...loop,
    ...(earlier && { needs: { [earlier]: dice.pick(['succeeded', 'succeeded', 'finished', 'failed']) } }),
    ...(dice.chance(0.1) && { when: earlier ? `${earlier}.rows > 0` : 'params.p0 == 1' }),
    always: dice.chance(0.25),
    allowFailure: dice.chance(0.15),
  };
}

function drawLoop({ dice, isCrowded }: Situation, level: number, earlier: string | undefined): WireStepInput {
  if (earlier !== undefined && dice.chance(0.3)) return { forEach: `${earlier}.files` };
  return { items: dice.list(1, isCrowded && level === 0 ? 20 : 2, () => dice.pick(ITEMS)) };
}

function withParameter(dice: Dice, job: WireJobSpecInput, paths: readonly string[]): WireJobSpecInput {
  if (dice.chance(0.5)) return dice.chance(0.5) ? job : { ...job, paramValues: { p0: '2' } };
  return { ...job, workflow: { ...job.workflow, paramPaths: { p0: dice.pick(paths) } } };
}

function drawTask({ dice, view }: Situation, mayWait: boolean): WireJobSpecInput {
  if (mayWait && dice.chance(0.1)) return { wait: { timeoutMs: dice.pick([0, 1_000]) } };
  if (dice.chance(dice.habit('inner handlers', [0.1, 0.5, 0.9]))) {
    return { handler: { handler: dice.pick(HANDLERS) }, ...(dice.chance(0.2) && { cleanUpTimeoutMs: 5_000 }) };
  }
  const hasOutputs = view.values.store() !== undefined && dice.chance(0.2);
  return { exec: { command: 'true', ...(hasOutputs && { outputs: ['out'] }) } };
}
