import { violatedFields } from '../contracts.spec-support.js';
import { integer, messageReader } from './reader.js';
import { Violations } from './violations.js';

interface Limit {
  readonly tokens: number;
  readonly perMs?: number;
  readonly burst?: number;
}

const read = messageReader<Limit>('RateLimit', { tokens: integer({ min: 1, max: 9, fallback: 5 }) });

function limitOf(wire: object): Limit {
  const violations = new Violations();
  const limit = read(wire, 'settings.rate', violations);
  violations.throwIfAny();
  return limit;
}

describe('a message read by rules', () => {
  it('has a field without a rule when it says something', () => {
    expect(limitOf({ tokens: 0, perMs: 7, burst: 0 })).toStrictEqual({ tokens: 5, perMs: 7 });
  });

  it('is refused by its rules and by the types of all other fields, under their names in the proto', () => {
    const fields = violatedFields(() => limitOf({ tokens: 10, perMs: 1.5, burst: 'many' }));
    expect(fields).toEqual(['settings.rate.tokens', 'settings.rate.per_ms', 'settings.rate.burst']);
  });

  it('can not be created if a field needs a rule and has none', () => {
    expect(() => messageReader('ExecTask', {})).toThrow('ExecTask.args needs a rule');
  });
});
