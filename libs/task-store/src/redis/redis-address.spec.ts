import { describeRedis, parseRedisUrl } from './redis-address.js';

describe('the address of a Redis', () => {
  it.each([
    ['redis://h', { nodes: [{ host: 'h', port: 6379 }], database: 0, tls: undefined, username: undefined }],
    [
      'redis://:p%40ss@h:7000/3',
      { nodes: [{ host: 'h', port: 7000 }], database: 3, password: 'p@ss', username: undefined },
    ],
    ['redis://me:a:b@h', { username: 'me', password: 'a:b' }],
    ['redis://[::1]:7/0', { nodes: [{ host: '::1', port: 7 }] }],
    [
      'redis://a,b:1?sentinel=main',
      {
        nodes: [
          { host: 'a', port: 26379 },
          { host: 'b', port: 1 },
        ],
        sentinel: 'main',
      },
    ],
    ['redis://a:1,b:2?cluster=yes', { isCluster: true, sentinel: undefined }],
    ['redis://:p@a?sentinel=m', { sentinelCredentials: undefined, sentinelTls: undefined }],
    [
      'redis://:p@a?sentinel=m&sentinel-user=me&sentinel-password=a+b%26@=',
      { password: 'p', sentinelCredentials: { username: 'me', password: 'a+b&@=' } },
    ],
    ['rediss://a?sentinel=m&sentinel-tls=no', { sentinelTls: false }],
    ['rediss://h?ca=/x.pem', { tls: { ca: '/x.pem' } }],
    ['rediss://h?cert=c&key=k', { tls: { cert: 'c', key: 'k' } }],
  ])('%s', (url, expected) => {
    expect(parseRedisUrl(url)).toMatchObject(expected);
  });

  it.each([
    '',
    'h:6379',
    'http://h',
    'redis://',
    'redis://h:0',
    'redis://h:66000',
    'redis://h/x',
    'redis://h?db=3',
    'redis://h?ca=/x.pem',
    'rediss://h?cert=c',
    'redis://h/1?cluster=yes',
    'redis://h?cluster=no',
    'redis://a:%zz@h',
    'redis://h?sentinel-password=p',
    'redis://h?sentinel=m&sentinel-user=me',
    'redis://h?sentinel=m&sentinel-password=',
    'redis://h?sentinel=m&sentinel-tls=yes',
    'rediss://h?sentinel=m&sentinel-tls=off',
  ])('refuses %j', (url) => {
    expect(() => parseRedisUrl(url)).toThrow(expect.objectContaining({ code: 'invalidArgument' }) as Error);
  });

  it('is shown without its user', () => {
    expect(describeRedis(parseRedisUrl('redis://me:secret@[::1]'))).toBe('Redis at [::1]:6379');
    expect(describeRedis(parseRedisUrl('redis://:secret@a?sentinel=main&sentinel-password=secret'))).toBe(
      'Redis main of the Sentinels at a:26379',
    );
  });
});
