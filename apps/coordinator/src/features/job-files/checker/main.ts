// The program that a coordinator runs for each CheckJobFile call. It reads a job file from standard input, and writes
// the encoded response to standard output. The coordinator's build bundles it as `job-file-checker.cjs`.
// Its arguments name schedules and queues that the cluster lacks.
import { text } from 'node:stream/consumers';
import { services } from '@synod/wire';
import { checkResponse } from './check-response.js';

async function main(): Promise<void> {
  const response = await checkResponse(await text(process.stdin), process.argv.slice(2));
  process.stdout.write(services.DefinitionService.service.CheckJobFile.responseSerialize(response));
}

void main();
