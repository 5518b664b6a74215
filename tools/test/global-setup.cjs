const { startReaper } = require('./reaper.cjs');

module.exports = () => {
  // Tests call nothing outside, and every Node process that they start would spend time reading these certificates.
  delete process.env.NODE_EXTRA_CA_CERTS;
  globalThis.killLeftoverProcesses = startReaper();
};
