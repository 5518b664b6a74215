// Preloaded into a coordinator: kills it with SIGKILL just before or just after a rename. The file DATA.kills, beside
// its data directory, lists the moments of earlier kills, so each start gets one moment further.
const fs = require('node:fs');

const killsFile = `${process.argv[process.argv.indexOf('--data') + 1]}.kills`;

function killOnce(side, target) {
  const moment = `${side} ${target}`;
  if (fs.readFileSync(killsFile, 'utf8').split('\n').includes(moment)) return;
  fs.appendFileSync(killsFile, `${moment}\n`);
  process.kill(process.pid, 'SIGKILL');
}

const { renameSync } = fs;
fs.renameSync = (source, target) => {
  killOnce('before', target);
  renameSync(source, target);
  killOnce('after', target);
};

const { rename } = fs.promises;
fs.promises.rename = async (source, target) => {
  killOnce('before', target);
  await rename(source, target);
  killOnce('after', target);
};
