const { startReaper } = require('./reaper.cjs');

module.exports = () => {
  // Tests contact no outside server, and every Node process that they start would waste time loading these
  // certificates.
  delete process.env.NODE_EXTRA_CA_CERTS;
  globalThis.killLeftoverProcesses = startReaper();
};
