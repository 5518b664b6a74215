import { stepName } from '../drawing/field-hints.js';
import { hasRoom } from '../drawing/situation.js';
import type { Situation } from '../drawing/situation.js';
import { KEYS, QUEUES } from '../world.js';
import { rpcAction } from './action-type.js';
import type { ActionTypes, Weight } from './action-type.js';

function queuesThatTrackKeys({ view }: Situation): string[] {
  return view.queues().flatMap(({ queue, settings }) => (settings.maxRunningPerKey > 0 ? [queue] : []));
}

function ifKeysAreTracked(weight: number): Weight {
  return (situation) => (queuesThatTrackKeys(situation).length > 0 ? weight : 0.1);
}

function someKey(situation: Situation) {
  const { dice } = situation;
  return { queue: dice.pickIfAny(queuesThatTrackKeys(situation)) ?? dice.pick(QUEUES), limitKey: dice.pick(KEYS) };
}

/** A step whose items are the keys that get limits and pauses. */
function keyedItems(situation: Situation) {
  const { dice, isCrowded } = situation;
  const items = dice.list(1, isCrowded ? 30 : 4, () => dice.pick([...KEYS, 'key/3']));
  const job = { exec: { command: 'true' }, limitKeyFrom: 'item', array: { maxRunning: dice.integer(0, 2) } };
  return { spec: { queue: someKey(situation).queue, workflow: { steps: [{ name: stepName(0), items, job }] } } };
}

function weightOfKeyedItems(situation: Situation): number {
  return hasRoom(situation) && queuesThatTrackKeys(situation).length > 0 ? 3 : 0;
}

/** The requests for the limits and pauses of single limit keys, and for steps that they affect. */
export const QUEUE_KEY_ACTIONS: ActionTypes = {
  setQueueKey: rpcAction('setQueueKey', ifKeysAreTracked(3), someKey),
  pauseQueueKey: rpcAction('pauseQueueKey', ifKeysAreTracked(2), someKey),
  resumeQueueKey: rpcAction('resumeQueueKey', ifKeysAreTracked(1), someKey),
  resetQueueKey: rpcAction('resetQueueKey', ifKeysAreTracked(1), someKey),
  submitKeyedItems: rpcAction('submitJob', weightOfKeyedItems, keyedItems),
};
