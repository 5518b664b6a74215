// A program that acts like the handler `hold`: `node hold.cjs PORT ATTEMPT`. It prints a line once it is connected.
const { connect } = require('node:net');

const [port, attempt] = process.argv.slice(2);
const socket = connect(Number(port), '127.0.0.1');
socket.write(`${attempt}\n`, () => process.stdout.write('connected\n'));
socket.once('data', () => socket.end());
