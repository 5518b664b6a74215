import { runCli } from './bootstrap.js';
import { processIo } from './io/process-io.js';
import { safeIo } from './io/safe-io.js';

// Silence the deprecation warning that Node prints when grpc-js opens a TLS connection to an IP address.
Object.assign(process, { noDeprecation: true });

const io = processIo();

// Print the client library's warnings like the program's other notes, without Node's hints for programmers.
process.removeAllListeners('warning');
process.on('warning', ({ message }) => safeIo(io).stderr.write(`synod: warning: ${message}\n`));

void runCli(process.argv.slice(2), io).then((status) => {
  // Flush stdout and stderr, then exit explicitly so that no open handle keeps the process alive.
  io.stdout.write('', () => io.stderr.write('', () => process.exit(status)));
});
