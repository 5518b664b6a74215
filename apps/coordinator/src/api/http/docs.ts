import { createReadStream, existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createRequire } from 'node:module';
import type { FastifyInstance } from 'fastify';

// Serves Swagger UI from files next to the program. The page loads nothing from other sites.

const FILES: Readonly<Record<string, string>> = {
  'swagger-ui.css': 'text/css; charset=utf-8',
  'swagger-ui-bundle.js': 'text/javascript; charset=utf-8',
};

const page = (basePath: string) => `<!doctype html>
<html lang="en">
  <head>
    <meta charset="utf-8" />
    <meta name="viewport" content="width=device-width, initial-scale=1" />
    <title>Synod API</title>
    <link rel="icon" href="data:," />
    <link rel="stylesheet" href="${basePath}/docs/swagger-ui.css" />
  </head>
  <body>
    <div id="api"></div>
    <script src="${basePath}/docs/swagger-ui-bundle.js"></script>
    <script src="${basePath}/docs/start.js"></script>
  </body>
</html>
`;

/** Starts Swagger UI. The validator badge is off, because it would contact a server on the internet. */
const start = (basePath: string) =>
  `window.ui = SwaggerUIBundle({ url: ${JSON.stringify(`${basePath}/openapi.json`)}, dom_id: '#api', deepLinking: true, validatorUrl: null });\n`;

const POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/** The folder with Swagger UI's files. A bundle has them next to the program: see `synod.assets` in package.json. */
function filesFolder(): string {
  const beside = join(__dirname, 'docs-assets');
  if (existsSync(beside)) return beside;
  return join(dirname(createRequire(__filename).resolve('@fastify/swagger-ui/package.json')), 'static');
}

export function addDocs(app: FastifyInstance, basePath: string): void {
  const text = (body: string, type: string) => ({ body, type });
  const pages: Readonly<Record<string, { readonly body: string; readonly type: string }>> = {
    '/docs': text(page(basePath), 'text/html; charset=utf-8'),
    '/docs/': text(page(basePath), 'text/html; charset=utf-8'),
    '/docs/start.js': text(start(basePath), 'text/javascript; charset=utf-8'),
  };
  for (const [path, { body, type }] of Object.entries(pages)) {
    app.get(path, (_request, reply) => reply.header('content-security-policy', POLICY).type(type).send(body));
  }
  for (const [name, type] of Object.entries(FILES)) {
    app.get(`/docs/${name}`, (_request, reply) =>
      reply
        .header('cache-control', 'max-age=3600')
        .type(type)
        .send(createReadStream(join(filesFolder(), name))),
    );
  }
}
