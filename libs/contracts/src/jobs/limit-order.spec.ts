import { inOrderOfRoom } from './limit-order.js';

/** Each letter of `queues` is one queue. */
const limitsOf = (queuesByName: Record<string, string>) =>
  Object.entries(queuesByName).map(([name, queues]) => ({ name, settings: { queues: [...queues] } }));

const order = (changes: Record<string, string>, stored: Record<string, string>) =>
  inOrderOfRoom(limitsOf(changes), limitsOf(stored)).map(({ limit, fullQueue }) =>
    fullQueue === undefined ? limit.name : `${limit.name} lacks room for ${fullQueue}`,
  );

const THREE_LIMITS = { one: 'xy', two: 'xy', three: 'xy' };

it('a queue that moves joins its new limit before it leaves the old one', () => {
  expect(order({ from: 'z', to: 'x' }, { from: 'xz', to: 'y' })).toEqual(['to', 'from']);
});

it('a queue that is in four limits leaves one before it joins another, along a whole chain', () => {
  expect(order({ c: 'y', b: 'x', a: 'z' }, { ...THREE_LIMITS, a: 'x', b: 'y' })).toEqual(['a', 'b', 'c']);
});

it('two limits swap queues that have room', () => {
  expect(order({ a: 'y', b: 'x' }, { a: 'x', b: 'y' })).toEqual(['a', 'b']);
});

it('a limit keeps a queue that is in four limits', () => {
  expect(order({ a: 'xz' }, { ...THREE_LIMITS, a: 'x' })).toEqual(['a']);
});

it('two limits that swap full queues find no room, and come last', () => {
  expect(order({ a: 'y', b: 'x', c: 'z' }, { ...THREE_LIMITS, a: 'x', b: 'y' })).toEqual([
    'c',
    'a lacks room for y',
    'b lacks room for x',
  ]);
});
