import { findPython, PROGRAMS, PYTHON_FORMS, pythonCommand } from './commands.js';
import { workerConformance } from './suite.spec-support.js';

const python = findPython();
const describeWithPython = python === undefined ? describe.skip : describe;

describeWithPython.each(PYTHON_FORMS)('the Python worker with --preload (%s; needs Python)', (_form, args) => {
  workerConformance(() => pythonCommand(python ?? '', PROGRAMS, `${args} --preload`));
});
