import { readFile } from 'node:fs/promises';
import { extname, join } from 'node:path';
import type { FastifyInstance } from 'fastify';
import type { MemberOrigins } from './member-origins.js';
import type { PublicUrl } from './public-url.js';

// Serves the web console from files next to the program. The files contain no cluster data, so they need no token.

const FOLDER = join(__dirname, 'console');
const SECTIONS = [
  'jobs',
  'submit',
  'approvals',
  'schedules',
  'queues',
  'limits',
  'workers',
  'cluster',
  'placement',
  'sign-in',
];
const ASSET_NAME = /^\w[\w.-]*$/;
const TYPES: Readonly<Record<string, string>> = {
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
};

function policy(origins: readonly string[]): string {
  return [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self' data:",
    "worker-src 'self'",
    `connect-src 'self' ${origins.join(' ')}`,
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ');
}

function read(...path: readonly string[]): Promise<Buffer | undefined> {
  return readFile(join(FOLDER, ...path)).catch(() => undefined);
}

/** Tells the page its public URL, and moves its assets below the base path. */
function pageAt(page: string, { origin, basePath }: PublicUrl): string {
  return page
    .replace('name="synod-url" content=""', () => `name="synod-url" content="${origin}${basePath}"`)
    .replaceAll('"/assets/', () => `"${basePath}/assets/`);
}

export function addConsole(
  app: FastifyInstance,
  origins: Pick<MemberOrigins, 'all'>,
  publicUrl: PublicUrl | undefined,
): void {
  for (const path of ['/', ...SECTIONS.flatMap((section) => [`/${section}`, `/${section}/*`])]) {
    app.get(path, async (_request, reply) => {
      const page = await read('index.html');
      if (page === undefined) return reply.callNotFound();
      reply.headers({ 'content-security-policy': policy(await origins.all()), 'cache-control': 'no-store' });
      return reply
        .type('text/html; charset=utf-8')
        .send(publicUrl === undefined ? page : pageAt(page.toString(), publicUrl));
    });
  }
  app.get<{ Params: { name: string } }>('/assets/:name', async ({ params: { name }, headers }, reply) => {
    const type = TYPES[extname(name)];
    if (type === undefined || !ASSET_NAME.test(name)) return reply.callNotFound();
    const packed = headers['accept-encoding']?.includes('gzip') ? await read('assets', `${name}.gz`) : undefined;
    const body = packed ?? (await read('assets', name));
    if (body === undefined) return reply.callNotFound();
    if (packed !== undefined) reply.header('content-encoding', 'gzip');
    // An asset's file name changes with its content, so browsers may cache it forever.
    return reply
      .headers({ 'cache-control': 'max-age=31536000, immutable', vary: 'accept-encoding' })
      .type(type)
      .send(body);
  });
}
