import { typeScriptCommand } from './commands.js';
import { workerConformance } from './suite.spec-support.js';

const command = process.env['SYNOD_E2E_WORKER'];

describe(command ?? 'the TypeScript worker', () => {
  workerConformance(() => command ?? typeScriptCommand('worker.ts'));
});
