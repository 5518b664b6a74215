import { plainName } from '@synod/job-file';
import type { Command } from 'commander';
import { buildCommands } from '../bootstrap.js';
import { FakeIo } from '../testing/fake-io.spec-support.js';
import { flagName } from './field-names.js';

const { root } = buildCommands(new FakeIo());

it.each([
  ['schedule create', 'spec.timing.cron.time_zone', '--time-zone'],
  ['schedule create', 'spec.timing.cron.expression', '--cron'],
  ['schedule create', 'schedule_id', '<id>'],
  ['schedule create', 'spec.job.queue', '--queue'],
  ['schedule backfill', 'to_ms', '--to'],
  ['submit', 'spec.labels["a.b"]', '--label'],
  ['submit', 'spec.retry.initial_ms', '--retry-initial'],
  ['submit', 'spec.start_to_close_timeout_ms', '--timeout'],
  ['submit', 'spec.exec.limits.ulimits[0].soft', '--ulimit'],
  ['submit', 'lostAfterMs', '--lost-after'],
  ['submit', 'spec.on_failure.http.url', '--on-failure'],
  ['submit', 'spec.unheard_of', 'unheardOf'],
])('%s calls %s %s', (name, field, flag) => {
  const command = name
    .split(' ')
    .reduce<Command>((above, word) => above.commands.find((it) => it.name() === word)!, root);
  expect(flagName(command, field)).toBe(flag);
});

it('files have the names of flags in their own form', () => {
  expect(plainName('exec.limits.memory_max_bytes')).toBe('exec.memory');
  expect(plainName('start_to_close_timeout_ms')).toBe('timeout');
});
