import { Metadata } from '@grpc/grpc-js';
import { fieldsUnknownTo, KNOWN_FIELDS_HEADER, knowsValueRefs } from '@synod/rpc';
import type * as Wire from '@synod/wire';
import { fieldsKnownTo } from './known-fields.js';

// This mock simulates a field that was added to the protos after the last release.
jest.mock('@synod/wire', () => {
  const wire = jest.requireActual<typeof Wire>('@synod/wire');
  return { ...wire, addedFieldsOf: (message: string) => [...wire.addedFieldsOf(message), `${message}.addedLater`] };
});

function callFrom(userAgent: string): { metadata: Metadata } {
  const metadata = new Metadata();
  metadata.set(KNOWN_FIELDS_HEADER, fieldsKnownTo(userAgent));
  return { metadata };
}

describe('the fields that an HTTP client knows', () => {
  it.each(['synod-python', 'synod-python/0.3', 'synod-python/0.4', 'synod-python/0.5'])(
    'a field that is added after the release of %s is protected from it',
    (userAgent) => {
      expect(fieldsUnknownTo(callFrom(userAgent), 'ScheduleSpec')).toContain('ScheduleSpec.addedLater');
      expect(fieldsUnknownTo(callFrom(userAgent), 'QueueSettings')).toContain('QueueSettings.addedLater');
    },
  );

  it('a Python library knows the fields of its own release and of earlier ones', () => {
    const unknown = fieldsUnknownTo(callFrom('synod-python/0.3'), 'ScheduleSpec');
    expect(unknown).not.toContain('ExecTask.script');
    expect(unknown).not.toContain('ScheduleSpec.keepRuns');
    expect(unknown).toContain('JobSpec.cleanUpTimeoutMs');
  });

  it('a wait for another schedule is protected from the Python library of 0.2', () => {
    expect(fieldsUnknownTo(callFrom('synod-python'), 'ScheduleSpec')).toEqual(
      expect.arrayContaining(['WaitTask.schedule', 'WaitTask.daysBefore']),
    );
  });

  it('the Python library knows stored values from 0.4 on', () => {
    const knows = (series: string) => knowsValueRefs(callFrom(`synod-python/${series}`));
    expect(['0.3', '0.4', '0.5'].map(knows)).toEqual([false, true, true]);
  });

  it.each(['curl/8.5.0', '', 'synod-python/99.0'])('the user agent "%s" may remove any field', (userAgent) => {
    expect(fieldsUnknownTo(callFrom(userAgent), 'ScheduleSpec')).toEqual([]);
  });
});
