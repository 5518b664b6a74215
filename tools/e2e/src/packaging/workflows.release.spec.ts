import { findProgram } from '@synod/conformance';
import { runToEnd } from '../index.js';

const found = findProgram('actionlint.mjs');
if ('missing' in found) process.stderr.write(`skipped: the workflows of GitHub Actions: ${found.missing}\n`);

('path' in found ? it : it.skip)('actionlint finds no fault in the workflows of GitHub Actions', async () => {
  expect(await runToEnd('path' in found ? found.path : '', [])).toMatchObject({ status: 0, stdout: '' });
});
