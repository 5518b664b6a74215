import { findPython, PROGRAMS, pythonCommand } from './commands.js';
import { workerConformance } from './suite.spec-support.js';

const python = findPython();

(python === undefined ? describe.skip : describe).each([
  ['def, one attempt a process', 'handlers hold_sync durable_sync --processes 2'],
  ['async def, two attempts in one process', 'handlers hold_async durable_async --processes 1 --concurrency 2'],
])('the Python worker (%s; needs Python)', (_form, args) => {
  workerConformance(() => pythonCommand(python ?? '', PROGRAMS, args));
});
