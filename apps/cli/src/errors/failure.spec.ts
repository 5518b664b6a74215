import { SynodClientError } from '@synod/client';
import { Command } from 'commander';
import { splitRetryAdvice } from './failure.js';

describe('the advice after a call whose answer was lost', () => {
  it.each([
    ['submit', 'the job may still run'],
    ['backfill', 'only some of the runs may have fired'],
  ])('says what synod %s may have done, and gives the key', (name, risk) => {
    const facts = { code: 'deadlineExceeded', idempotencyKey: 'k1' } as SynodClientError['facts'];
    const { advice } = splitRetryAdvice(new SynodClientError(facts, 'no answer'), new Command(name));
    expect(advice).toContain(risk);
    expect(advice).toContain('--idempotency-key k1');
  });
});

it('a write that no coordinator has answered is said to have possibly taken effect', () => {
  const facts = { code: 'unavailable', reason: 'UNREACHABLE', addresses: ['c1:7401'] } as const;
  const cause = new SynodClientError(facts as unknown as SynodClientError['facts'], 'no answer');
  const error = new SynodClientError({ ...cause.facts, mayHaveTakenEffect: true }, 'unknown', { cause });
  expect(splitRetryAdvice(error)).toEqual({
    fault: cause,
    advice: expect.stringContaining('may have taken effect') as unknown,
  });
  expect(splitRetryAdvice(cause).advice).toBe('');
});
