const { startReaper } = require('./reaper.cjs');

module.exports = () => {
  // Tests contact no outside server, and every Node process that they start would waste time loading these
  // certificates.
  delete process.env.NODE_EXTRA_CA_CERTS;
  // Many images set this variable. Every Python process that a test starts would then compile its libraries again.
  delete process.env.PYTHONDONTWRITEBYTECODE;
  globalThis.killLeftoverProcesses = startReaper();
};
