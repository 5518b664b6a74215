import { findS3Server, S3Server } from '@synod/conformance';
import { largeValues } from './large-values.spec-support.js';

const found = findS3Server();
if ('missing' in found) process.stderr.write(`skipped: large values in S3: ${found.missing}\n`);

('missing' in found ? describe.skip : describe)('large values in S3 (3 coordinators; needs SeaweedFS)', () => {
  let server: S3Server;

  largeValues({ languages: ['TypeScript', 'Python'], steps: 500 }, async () => {
    server = await S3Server.start();
    const variables = Object.entries(server.env).map(([name, value]) => `${name}=${value}`);
    return {
      coordinatorArgs: ['--value-store', `s3://${server.bucket}/large-values`],
      coordinatorWrapper: () => ['env', ...variables],
    };
  });

  afterAll(() => server.dispose());
});
