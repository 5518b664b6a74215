// A small file server with fencing: each file remembers the highest fencing token that wrote it and refuses lower ones.
// Usage: `node fenced-files.cjs HOST PORT JOURNAL`. Port 0 picks a free port. The server prints its port once it
// listens.
// PUT /NAME, with the headers synod-fencing-token and synod-attempt, replaces a file: 204, or 412 for a stale token.
// GET /NAME returns the file.
// Each write adds a line to the journal: name, attempt, token, "accepted" or "refused", and the time in ms.
'use strict';
const { appendFileSync } = require('node:fs');
const { createServer } = require('node:http');

const [host, port, journal] = process.argv.slice(2);
/** @type {Map<string, { token: bigint, text: string }>} */
const files = new Map();

const server = createServer((request, response) => {
  const name = (request.url ?? '/').slice(1);
  let text = '';
  request.setEncoding('utf8');
  request.on('data', (chunk) => (text += chunk));
  request.on('end', () => {
    const file = files.get(name);
    if (request.method === 'GET') {
      response.writeHead(file === undefined ? 404 : 200).end(file?.text ?? '');
      return;
    }
    const given = String(request.headers['synod-fencing-token'] ?? '');
    if (!/^\d+$/.test(given)) {
      response.writeHead(428).end('a write needs the header synod-fencing-token\n');
      return;
    }
    const token = BigInt(given);
    const accepted = file === undefined || token >= file.token;
    if (accepted) files.set(name, { token, text });
    const attempt = String(request.headers['synod-attempt'] ?? '0');
    appendFileSync(journal, `${name} ${attempt} ${given} ${accepted ? 'accepted' : 'refused'} ${Date.now()}\n`);
    response.writeHead(accepted ? 204 : 412).end();
  });
});

server.listen(Number(port), host, () => process.stdout.write(`${server.address().port}\n`));
