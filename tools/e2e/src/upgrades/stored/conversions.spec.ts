import { testConversions } from './conversions.spec-support.js';

// Version 0.1 needs every conversion.
testConversions(['0.1'], ['c1']);
