import type { Command, JobRecord } from '@synod/jobs';
import type { Cluster } from '../cluster/cluster.js';
import { callRpc, requestMessageOf } from '../cluster/rpcs.js';
import type { RpcName } from '../cluster/rpcs.js';
import { drawMessage } from '../drawing/draw-message.js';
import type { Message } from '../drawing/draw-message.js';
import type { Situation } from '../drawing/situation.js';

/** How often an action is drawn, relative to the others. */
export type Weight = number | ((situation: Situation) => number);

/**
 * One kind of thing that happens to a cluster. The input is plain JSON. If it has a field `request`, the fuzzer may
 * remove any part of that field, to repair or shrink it. So a request must pass a validator before it becomes a command.
 */
export interface ActionType<Input extends object = object> {
  readonly weight: Weight;
  /** Set if the action only sends its input's `request` to this RPC. */
  readonly rpc?: RpcName;
  draw(situation: Situation): Input;
  /** Rejects with a `TypedError` if the action is refused. Any other error is a fault. */
  run(cluster: Cluster, input: Input): Promise<unknown> | void;
}

export type ActionTypes = Readonly<Record<string, ActionType>>;

/** The weight of an action that is almost always refused unless a job `suits` it. */
export function ifAnyJob(suits: (job: JobRecord) => boolean, weight: number): Weight {
  return ({ jobs }) => (jobs.some(suits) ? weight : 0.1);
}

export function weightOf({ weight }: ActionType, situation: Situation): number {
  return typeof weight === 'number' ? weight : weight(situation);
}

/** Returns its argument. It exists so that TypeScript infers the input of `run` from `draw`. */
export function action<Input extends object>(type: ActionType<Input>): ActionType {
  return type;
}

/** A request to one of the coordinator's RPC handlers. `aim` sets the fields that name something in the state. */
export function rpcAction(
  name: RpcName,
  weight: Weight,
  aim?: (situation: Situation, drawn: Message) => Message,
): ActionType {
  return action({
    weight,
    rpc: name,
    draw(situation) {
      const drawn = drawMessage(situation, requestMessageOf(name));
      return { request: { ...drawn, ...aim?.(situation, drawn) } };
    },
    run: ({ rpcs }, { request }) => callRpc(rpcs, name, request),
  });
}

/** A command that a coordinator builds by itself. It may be outdated, but must be one that a coordinator could send. */
export function commandAction(weight: Weight, draw: (situation: Situation) => Command): ActionType {
  return action({
    weight,
    draw: (situation) => ({ command: draw(situation) }),
    run: (cluster, { command }) => cluster.propose(command),
  });
}
