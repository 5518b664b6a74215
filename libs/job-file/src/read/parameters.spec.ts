import { exportedFile } from '../write/exported-file.js';
import { parseJobFile } from './job-file.js';

describe('parameters in a job file', () => {
  it.each(['007', '1234567890123456789', '1.10', '1e3', '0x1F', 'true', '2026-12-20'])(
    'keep the default %s as typed',
    (text) => {
      const { jobs } = parseJobFile(
        `{params: {x: {default: ${text}, enum: [${text}]}}, jobs: [{exec: a}, {exec: b}]}`,
        'a.yaml',
      );
      const params = [{ name: 'x', default: text, enum: [text] }];
      expect(jobs).toMatchObject([{ params }, { params }]);
    },
  );

  it.each(['yaml', 'json'] as const)('are read back from an export as %s', (format) => {
    const params = [
      { name: 'id', type: 'integer', default: '007', description: 'The id' },
      { name: 'note', default: '' },
      { name: 'text', default: ` it's "$(x)"\n`, pattern: '(?s).*' },
      { name: 'required' },
    ] as const;
    const spec = { timing: { onRequest: true }, params, job: { exec: { command: 'true' } } } as const;
    const text = exportedFile([], [{ scheduleId: 's', paused: false, spec }], format);
    expect(parseJobFile(text ?? '', 'all.yaml').schedules[0]?.spec.params).toEqual(params);
  });
});
