const { rmSync } = require('node:fs');

module.exports = async () => {
  await globalThis.killLeftoverProcesses();
  rmSync(process.env.SYNOD_LOCAL_DIR, { recursive: true, force: true });
};
