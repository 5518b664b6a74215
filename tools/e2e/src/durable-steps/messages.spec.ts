import { messageTests } from './messages.spec-support.js';

describe('messages to 20 keys', () => {
  messageTests(20);
});
