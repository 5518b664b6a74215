import { findPython, PROGRAMS, PYTHON_FORMS, pythonCommand } from './commands.js';
import { workerConformance } from './suite.spec-support.js';

// This spec tests `async def` handlers, and python.spec.ts tests `def` handlers.
const [form, args] = PYTHON_FORMS[1];

const python = findPython();
const describeWithPython = python === undefined ? describe.skip : describe;

describeWithPython(`the Python worker (${form}; needs Python)`, () => {
  workerConformance(() => pythonCommand(python ?? '', PROGRAMS, args));
});
