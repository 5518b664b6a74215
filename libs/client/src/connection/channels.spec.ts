import { Channels } from './channels.js';

const ADDRESSES = ['127.0.0.1:7401', '127.0.0.1:7402', '127.0.0.1:7403'];
const CLIENTS = 300;

describe('the client of a service', () => {
  it('is created once per coordinator, closed with the others, and not created after closing', () => {
    const channels = new Channels(ADDRESSES.slice(0, 2), {});
    const first = channels.current();
    const { queues } = first;
    channels.moveOnFrom(first);
    expect(channels.current().queues).not.toBe(queues);
    channels.moveOnFrom(channels.current());
    expect(channels.current().queues).toBe(queues);
    const close = jest.spyOn(queues, 'close');
    channels.close();
    expect(close).toHaveBeenCalledTimes(1);
    expect(() => first.workers).toThrow('this client was closed');
  });

  it('is not needed to find wrong settings', () => {
    const channels = new Channels(ADDRESSES, { tlsCaFile: '/no/such/ca.pem' });
    expect(() => channels.current()).toThrow('/no/such/ca.pem');
  });
});

describe('channels of many clients', () => {
  it('start evenly across the coordinators, and spread over the others when one fails', () => {
    const begins = new Map<string, number>();
    const next = new Map<string, number>();
    for (let count = 0; count < CLIENTS; count += 1) {
      const channels = new Channels(ADDRESSES, {});
      const first = channels.current();
      begins.set(first.address, (begins.get(first.address) ?? 0) + 1);
      channels.moveOnFrom(first);
      if (first.address === ADDRESSES[0]) {
        const { address } = channels.current();
        next.set(address, (next.get(address) ?? 0) + 1);
      }
      channels.close();
    }
    // On average, 100 clients start at each address. Of those that start at the first address, 50 fail over to each
    // other address. The thresholds are a fifth of these averages, so the test fails by chance with a probability of at
    // most 10^-10.
    for (const address of ADDRESSES) expect(begins.get(address)).toBeGreaterThan(20);
    for (const address of ADDRESSES.slice(1)) expect(next.get(address)).toBeGreaterThan(10);
  });

  it('every coordinator has its turn before any has its second; callers that fail together move on once', () => {
    const channels = new Channels(ADDRESSES, {});
    const seen: string[] = [];
    for (let count = 0; count < 6; count += 1) {
      const current = channels.current();
      seen.push(current.address);
      channels.moveOnFrom(current);
      channels.moveOnFrom(current);
    }
    expect(new Set(seen.slice(0, 3)).size).toBe(3);
    expect(seen.slice(3)).toEqual(seen.slice(0, 3));
    channels.close();
  });

  it('a late failure does not end the next turn of its coordinator', () => {
    const channels = new Channels(ADDRESSES, {});
    const first = channels.current();
    for (let count = 0; count < ADDRESSES.length; count += 1) channels.moveOnFrom(channels.current());
    expect(channels.current().address).toBe(first.address);
    channels.moveOnFrom(first);
    expect(channels.current().address).toBe(first.address);
    channels.close();
  });
});
