import { VirtualClock } from '@synod/testkit';
import { LeaderSeeker } from './leader-seeker.js';

const ADDRESSES = ['one', 'two', 'three'];

function aSeeker(invites: (address: string) => boolean | Promise<boolean>) {
  const clock = new VirtualClock();
  const probed: string[] = [];
  const probe = async (address: string): Promise<boolean> => {
    probed.push(address);
    return invites(address);
  };
  const seeker = new LeaderSeeker(probe, () => clock.monotonicMs());
  return {
    clock,
    probed,
    find: (current: string, addresses = ADDRESSES) => seeker.follow('LEADER_HINT_FIND', current, addresses),
    leave: (current: string) => seeker.follow('LEADER_HINT_LEAVE', current, ADDRESSES),
  };
}

it('a caller moves to the leader without waiting for an address that hangs', async () => {
  const { find, probed } = aSeeker((address) => address === 'three' || new Promise(() => undefined));
  expect(await find('one')).toBe('three');
  expect(probed).toEqual(['two', 'three']);
});

it('a caller with one address stays there', async () => {
  const { find, probed } = aSeeker(() => true);
  expect(await find('one', ['one'])).toBeUndefined();
  expect(probed).toEqual([]);
});

it('searches that find no leader become rarer, up to one in five minutes', async () => {
  const { clock, find, probed } = aSeeker(() => false);
  const searchedAt: number[] = [];
  for (let second = 0; second < 1_200; second += 1) {
    expect(await find('one')).toBeUndefined();
    if (probed.splice(0).length > 0) searchedAt.push(second);
    clock.advance(1_000);
  }
  expect(searchedAt).toEqual([0, 2, 6, 14, 30, 62, 126, 254, 510, 810, 1_110]);
});

it('a caller that leaves a busy leader returns to where it began, and stays there for a while', async () => {
  let leader = 'two';
  const { clock, find, leave } = aSeeker((address) => address === leader);
  await find('one');
  leader = 'three';
  clock.advance(2_000);
  expect(await find('two')).toBe('three');
  expect(await leave('three')).toBe('one');
  clock.advance(29_000);
  expect(await find('one')).toBeUndefined();
  clock.advance(1_000);
  expect(await find('one')).toBe('three');
});

it('a caller that began at the leader stays there when the leader is busy', async () => {
  expect(await aSeeker(() => true).leave('one')).toBeUndefined();
});
