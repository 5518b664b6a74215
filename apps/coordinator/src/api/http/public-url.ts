import type { FastifyInstance } from 'fastify';

/**
 * Where users reach the HTTP server, usually through a reverse proxy: the value of `--console-url`. Nothing is taken
 * from `X-Forwarded-*` headers, because any caller can set them.
 */
export interface PublicUrl {
  readonly origin: string;
  readonly hostname: string;
  /** The path without a trailing slash, such as `/synod`. Empty at the root. */
  readonly basePath: string;
}

export function publicUrlOf(consoleUrl: string): PublicUrl {
  const { origin, hostname, pathname } = new URL(consoleUrl);
  return { origin, hostname, basePath: pathname.replace(/\/+$/, '') };
}

/**
 * Lets the server answer each path both with and without the base path. All URLs that the server sends out include the
 * base path, so they work for direct callers and through a proxy, whether or not the proxy removes the base path.
 */
export class BasePath {
  /** The first segments of the server's own paths, such as `v1`. */
  private readonly ownSegments = new Set<string>();

  constructor(private readonly path: string) {}

  /** Must be called before routes are added. */
  watchRoutes(app: FastifyInstance): void {
    app.addHook('onRoute', ({ url }) => {
      this.ownSegments.add(firstSegment(url));
    });
  }

  removeFrom(url: string): string {
    if (this.path === '' || !url.startsWith(this.path)) return url;
    // The base path may look like one of the server's own paths, such as `/jobs` or `/docs`.
    const rest = url.slice(this.path.length);
    if (rest.startsWith('/')) return this.ownSegments.has(firstSegment(rest)) ? rest : url;
    const isBare = rest === '' || rest.startsWith('?');
    return isBare && !this.ownSegments.has(firstSegment(url)) ? `/${rest}` : url;
  }
}

function firstSegment(url: string): string {
  return url.split(/[/?]/, 2)[1] ?? '';
}
