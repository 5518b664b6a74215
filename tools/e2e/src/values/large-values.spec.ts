import { createWorkDirectory } from '../harness/work-directory.js';
import { largeValues } from './large-values.spec-support.js';

describe('large values in a directory (3 coordinators)', () => {
  largeValues({ languages: ['TypeScript'], steps: 100 }, async () => ({
    coordinatorArgs: ['--value-store', createWorkDirectory('synod-values-')],
  }));
});
