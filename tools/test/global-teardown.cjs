module.exports = () => globalThis.killLeftoverProcesses();
