import { declaredRpcs } from '../declared-rpcs.js';
import { CALLS } from './all.js';

it('the benchmark of holds has a call for every RPC that the proto files declare', () => {
  const declared = declaredRpcs().map(([name]) => name);
  expect(declared).toContain('SubmitJob');
  expect(Object.keys(CALLS).sort()).toEqual(declared.sort());
});
