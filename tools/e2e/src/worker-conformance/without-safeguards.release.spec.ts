import { findPython, PROGRAMS, PYTHON_FORMS, pythonCommand, typeScriptCommand } from './commands.js';
import { workerConformance } from './suite.spec-support.js';

const python = findPython();
const describeWithPython = python === undefined ? describe.skip : describe;

describe('the TypeScript worker without safeguards', () => {
  const command = () => `${typeScriptCommand('worker.ts')} --without-safeguards`;
  workerConformance(command, ['interruptions', 'leftovers', 'standby-thread']);
});

describeWithPython.each(PYTHON_FORMS)('the Python worker without safeguards (%s; needs Python)', (_form, args) => {
  const command = () => pythonCommand(python ?? '', PROGRAMS, `${args} --disable-safeguards all`);
  workerConformance(command, ['interruptions', 'leftovers']);
});
