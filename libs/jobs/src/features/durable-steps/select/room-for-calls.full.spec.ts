import { anEnd } from '../../../testing/machine.spec-support.js';
import { select, SelectDriver, start } from './select.spec-support.js';

const NAMES = Array.from({ length: 1_000 }, (_, index) => String(index).padStart(128, 'é'));

it('1,000 calls with the longest names can be open while selects time out, and one more is refused', () => {
  const driver = new SelectDriver(NAMES);
  for (let round = 0; round < 5; round += 1) {
    expect(driver.tries(select({ name: `look-${round}`, calls: NAMES, timeoutMs: 0 }))?.outcome).toBe('accepted');
  }
  expect(driver.tries(start('one more'))?.outcome).toBe('refused');
});

it('selects can take the failures of 1,000 open calls one by one', () => {
  const driver = new SelectDriver(NAMES);
  driver.run(
    NAMES.map((name) => driver.called(name)),
    anEnd('failed', { message: 'declined' }),
  );
  driver.writes(...NAMES.map((name, index) => select({ name: `next-${index}`, calls: [name] })));
  expect(driver.entry('next-999')).toMatchObject({ state: 'failed', winner: { name: NAMES[999] } });
});
