import { addressesOr } from './addresses.js';
import { SynodClient } from '../client.js';
import { collectWarnings } from '../values/warnings.spec-support.js';

describe('addresses', () => {
  const warnings = collectWarnings();

  it('a client that is given `address` in place of `addresses` warns that it ignores the option', () => {
    const options: object = { address: 'a:1' };
    new SynodClient(options).close();
    expect(warnings).toEqual([expect.stringMatching(/^SYNOD_OPTION_IGNORED: .*addresses/)]);
  });

  it.each([
    [['a:1'], { SYNOD_ADDRESS: 'b:2' }, ['a:1']],
    [undefined, { SYNOD_ADDRESS: ' b:2, c:3 ,' }, ['b:2', 'c:3']],
    [undefined, { SYNOD_ADDRESS: ' ' }, ['127.0.0.1:7401', '127.0.0.1:7402', '127.0.0.1:7403']],
    [undefined, {}, ['127.0.0.1:7401', '127.0.0.1:7402', '127.0.0.1:7403']],
    [[], { SYNOD_ADDRESS: 'b:2' }, []],
  ])('given %j, with the environment %j: %j', (given, env, expected) => {
    expect(addressesOr(given, env)).toEqual(expected);
  });
});
