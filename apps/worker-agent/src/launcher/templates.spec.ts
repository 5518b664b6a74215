import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cleanUp, temporaryFolder } from '../shared/platform/process.spec-support.js';
import { readTemplates } from './templates.js';

afterEach(cleanUp);

function read(templates: unknown) {
  const file = join(temporaryFolder(), 'templates.json');
  writeFileSync(file, JSON.stringify(templates));
  return Object.fromEntries(readTemplates(file));
}

it('the default template is granted to all queues, unless the operator names some', () => {
  expect(read({ gpu: { queues: ['ml'] } })).toEqual({ default: { queues: [] }, gpu: { queues: ['ml'] } });
  expect(read({ default: { queues: ['ml'] } })).toEqual({ default: { queues: ['ml'] } });
});

it.each([
  [{}, 'must be granted to queues'],
  [{ queues: [] }, 'must be granted to queues'],
  [{ queues: ['*'], nodeSelector: {} }, 'has the unknown key nodeSelector'],
  [{ queues: ['*'], namespace: 'shop/pods' }, 'needs a namespace of up to 63 lowercase letters'],
  [{ queues: ['*'], spec: { hostPID: true } }, 'sets hostPID'],
  [{ queues: ['*'], spec: { restartPolicy: 'OnFailure' } }, 'sets restartPolicy'],
  [{ queues: ['*'], spec: { containers: { name: 'job' } } }, 'needs a list of objects as spec.containers'],
  [{ queues: ['*'], spec: { containers: [{ name: 'job', image: 'app' }] } }, 'sets image for the container job'],
])('the template %j is refused with its cause', (gpu, cause) => {
  expect(() => read({ gpu })).toThrow(`the template gpu ${cause}`);
});
