import { findPython, PROGRAMS, PYTHON_FORMS, pythonCommand } from './commands.js';
import { workerConformance } from './suite.spec-support.js';

// This spec tests `def` handlers, and python-async.release.spec.ts tests `async def` handlers.
const [form, args] = PYTHON_FORMS[0];

const python = findPython();
const describeWithPython = python === undefined ? describe.skip : describe;

describeWithPython(`the Python worker (${form}; needs Python)`, () => {
  workerConformance(() => pythonCommand(python ?? '', PROGRAMS, args));
});
