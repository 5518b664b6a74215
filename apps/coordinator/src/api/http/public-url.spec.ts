import fastify from 'fastify';
import { notifySettings } from '../../features/notifications/notify-options.js';
import { checkOrigin } from './guards.js';
import { BasePath, publicUrlOf } from './public-url.js';

describe('the base path', () => {
  it.each([
    ['/synod', '/synod/v1/jobs?queue=a', '/v1/jobs?queue=a'],
    ['/synod', '/v1/jobs', '/v1/jobs'],
    ['/synod', '/synod/', '/'],
    ['/synod', '/synod?range=1h', '/?range=1h'],
    ['/synod', '/synodal/jobs', '/synodal/jobs'],
    ['/tools/synod', '/tools/synod/jobs/j1', '/jobs/j1'],
    ['/jobs', '/jobs/jobs/j1', '/jobs/j1'],
    ['/jobs', '/jobs/j1', '/jobs/j1'],
    ['/metrics', '/metrics', '/metrics'],
    ['', '/jobs', '/jobs'],
  ])('%j turns %s into %s', (path, url, routed) => {
    const basePath = new BasePath(path);
    const app = fastify();
    basePath.watchRoutes(app);
    for (const route of ['/', '/jobs/*', '/metrics', '/v1/jobs']) app.get(route, () => '');
    expect(basePath.removeFrom(url)).toBe(routed);
  });

  it.each(['/v1', '/v1/synod', '//synod'])('must not be %s', (path) => {
    expect(() => notifySettings({ consoleUrl: `https://ops.test${path}` } as never)).toThrow('such as /synod');
  });
});

describe('a loopback server with a public URL', () => {
  const check = (host: string, origin: string) => () =>
    checkOrigin({ method: 'POST', host, origin }, true, publicUrlOf('https://ops.test:8443/synod/'));

  it.each(['ops.test', 'OPS.test:8443', '127.0.0.1:7501'])('takes changes from its pages with the Host %s', (host) => {
    expect(check(host, 'https://ops.test:8443')).not.toThrow();
  });

  it.each(['other.test', 'a.ops.test', 'ops.test.other.test'])('refuses the Host %s', (host) => {
    expect(check(host, `http://${host}`)).toThrow('serves only its own host');
  });

  it.each(['https://other.test', 'https://ops.test', 'https://ops.test:9443'])('refuses changes from %s', (origin) => {
    expect(check('ops.test', origin)).toThrow('may not change anything');
    expect(check('127.0.0.1:7501', origin)).toThrow('may not change anything');
  });
});
