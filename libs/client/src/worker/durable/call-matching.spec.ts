import { fingerprintOf } from './call-matching.js';

it('a called job whose description was reworded is the same job in a replay', () => {
  const job = { handler: { handler: 'mail' } };
  expect(fingerprintOf({ ...job, description: 'Sends the invoice' })).toBe(fingerprintOf(job));
});
