import { testConversions } from './conversions.spec-support.js';

// Version 0.1 needs every conversion, and the pinned 0.8 is the last writer of the log in LMDB.
testConversions(['0.1', '0.8-pinned-13'], ['c1']);
