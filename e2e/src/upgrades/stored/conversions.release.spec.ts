import { testConversions } from './conversions.spec-support.js';

// These clusters need only the conversion of the log, which conversions.spec.ts also interrupts.
testConversions(['0.2', '0.2-level-12', '0.3']);
