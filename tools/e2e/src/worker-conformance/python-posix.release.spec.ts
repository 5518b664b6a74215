import { join } from 'node:path';
import { ROOT } from '../harness/processes.js';
import { findPython, PROGRAMS, PYTHON_FORMS, pythonCommand } from './commands.js';
import { workerConformance } from './suite.spec-support.js';

/** Its `sitecustomize.py` removes Linux's own calls from each Python process, and refuses to read /proc. */
const WITHOUT_LINUX = join(ROOT, 'sdks/python/tests/worker/without_linux');

const python = findPython();
const describeWithPython = python === undefined ? describe.skip : describe;

describeWithPython.each(PYTHON_FORMS)('the Python worker as on macOS (%s; needs Python)', (_form, args) => {
  const searchPath = `${WITHOUT_LINUX}:${PROGRAMS}`;
  workerConformance(() => `SYNOD_TEST_SYSTEM=posix ${pythonCommand(python ?? '', searchPath, args)}`);
});
