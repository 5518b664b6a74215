// A job's command that writes a fenced file repeatedly: `node fenced-writer.cjs HOST PORT NAME WRITES [LATER_WRITES]`.
// It exits with status 0 after WRITES writes in the first attempt, or LATER_WRITES in later attempts. 0 means no limit.
// If GATE_FILE is set, it also exits with status 0 once that file exists.
// A refused write doesn't stop it, because the tests check that Synod stops a stale attempt.
'use strict';
const { existsSync } = require('node:fs');
const { request } = require('node:http');

const EVERY_MS = 50;
const [host, port, name, writes, laterWrites = writes] = process.argv.slice(2);
const attempt = process.env.SYNOD_ATTEMPT ?? '0';
const limit = Number(attempt === '1' ? writes : laterWrites);
const headers = { 'synod-fencing-token': process.env.SYNOD_FENCING_TOKEN, 'synod-attempt': attempt };
const gateFile = process.env.GATE_FILE;
let done = 0;

function write() {
  const put = request({ host, port: Number(port), path: `/${name}`, method: 'PUT', headers }, (response) => {
    response.resume();
    response.on('end', () => {
      done += 1;
      if (done === limit || (gateFile !== undefined && existsSync(gateFile))) process.exit(0);
    });
  });
  put.on('error', () => undefined);
  put.end(`${attempt} ${done}\n`);
}

write();
setInterval(write, EVERY_MS);
