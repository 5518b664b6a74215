#!/usr/bin/env node
// The `synod` executable for a source checkout or an install from git. It runs the bundle that `nx build cli` writes.
'use strict';
const { existsSync } = require('node:fs');
const { join } = require('node:path');

const bundle = join(__dirname, '../../../dist/apps/cli/main.cjs');
if (existsSync(bundle)) {
  require(bundle);
} else {
  process.stderr.write(
    'synod: not built yet; in a checkout run `npm start` first, else install synod-cli-VERSION.tgz of a release\n',
  );
  process.exitCode = 1;
}
