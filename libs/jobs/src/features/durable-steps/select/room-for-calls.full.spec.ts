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

it('the selects that failed calls have won leave room for the calls that are still open', () => {
  const driver = new SelectDriver(NAMES);
  const failing = NAMES.slice(0, 400);
  for (let first = 0; first < failing.length; first += 100) {
    const jobIds = failing.slice(first, first + 100).map((name) => driver.called(name));
    driver.run(jobIds, anEnd('failed', { message: 'declined' }));
  }
  driver.writes(...failing.map((name, index) => select({ name: `next-${index}`, calls: [name] })));
  expect(driver.tries(select({ calls: NAMES.slice(failing.length) }))?.outcome).toBe('accepted');
});
