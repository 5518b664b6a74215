import { KetamaRing } from './ketama.js';

const servers = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map((host, index) => ({ host, port: 11_211 + index }));
const keys = Array.from({ length: 30_000 }, (_none, index) => `synod:x:job:${String(index)}`);

describe('the ring of memcached servers', () => {
  it('each server has about its share of the keys', () => {
    const ring = new KetamaRing(servers);
    const counts = [0, 0, 0];
    for (const key of keys) counts[ring.serverOf(key)] = (counts[ring.serverOf(key)] ?? 0) + 1;
    for (const count of counts) expect(Math.abs(count / keys.length - 1 / 3)).toBeLessThan(0.08);
  });

  it('has each key where libmemcached finds it', () => {
    // Each digit is the index of the server that pylibmc chose for one key, with its `ketama_weighted` option.
    const found = '011102121210022011120122022221020001121011000222122222122102';
    const ring = new KetamaRing([28_111, 28_112, 28_113].map((port) => ({ host: '127.0.0.1', port })));
    expect(
      keys
        .slice(0, 60)
        .map((key) => ring.serverOf(key))
        .join(''),
    ).toBe(found);
  });

  it('without a server only its keys move', () => {
    const all = new KetamaRing(servers);
    const two = new KetamaRing(servers.slice(0, 2));
    const moved = keys.filter((key) => all.serverOf(key) !== 2 && all.serverOf(key) !== two.serverOf(key));
    expect(moved).toEqual([]);
  });
});
