const { mkdtempSync } = require('node:fs');
const { tmpdir } = require('node:os');
const { join } = require('node:path');
const { startReaper } = require('./reaper.cjs');

module.exports = () => {
  // Tests contact no outside server, and every Node process that they start would waste time loading these
  // certificates.
  delete process.env.NODE_EXTRA_CA_CERTS;
  // Many images set this variable. Every Python process that a test starts would then compile its libraries again.
  delete process.env.PYTHONDONTWRITEBYTECODE;
  // Tests that start `synod dev` must not list their clusters in the developer's home, nor find the developer's own.
  process.env.SYNOD_LOCAL_DIR = mkdtempSync(join(tmpdir(), 'synod-local-'));
  globalThis.killLeftoverProcesses = startReaper();
};
