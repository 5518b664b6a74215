import { testConversions } from './conversions.spec-support.js';

testConversions(['0.1', '0.2', '0.2-level-12', '0.3', '0.8-pinned-13'], ['c1', 'c2', 'c3']);
