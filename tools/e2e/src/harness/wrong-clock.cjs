// Preloaded into a coordinator: adds the milliseconds in the file that SYNOD_TEST_CLOCK names to its wall clock.
const { existsSync, readFileSync } = require('node:fs');

const path = process.env.SYNOD_TEST_CLOCK;
const trueNow = Date.now;
let errorMs = 0;

function readError() {
  const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
  // The file is empty for a moment while it is being written.
  if (text !== '') errorMs = Number(text);
}

readError();
setInterval(readError, 100).unref();
Date.now = () => trueNow() + errorMs;
