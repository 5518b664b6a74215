import { messageTests } from './messages.spec-support.js';

describe('messages to 100 keys', () => {
  messageTests(100);
});
