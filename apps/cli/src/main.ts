import { runCli } from './bootstrap.js';
import { processIo } from './io/process-io.js';

// Silence the deprecation warning that Node prints when grpc-js opens a TLS connection to an IP address.
Object.assign(process, { noDeprecation: true });

// Print the client library's warnings like the program's other notes, without Node's hints for programmers.
process.removeAllListeners('warning');
process.on('warning', ({ message }) => process.stderr.write(`synod: warning: ${message}\n`));

void runCli(process.argv.slice(2), processIo()).then((status) => {
  // Flush stdout and stderr, then exit explicitly so that no open handle keeps the process alive.
  process.stdout.write('', () => process.stderr.write('', () => process.exit(status)));
});
