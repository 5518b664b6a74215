// A preload for `synod-move`. With KILL_AT=POINT:N, the process sends itself SIGKILL when it passes that point for the
// Nth time. A kill from outside could come too late on a busy machine.
const { createRequire } = require('node:module');
const { join } = require('node:path');

const load = createRequire(join(process.cwd(), 'package.json'));
const { SynodClient } = load('@synod/client');
const { Redis } = createRequire(load.resolve('bullmq'))('ioredis');

const [fatalPoint, fatalCount] = process.env.KILL_AT.split(':');
let count = 0;

function pass(point) {
  if (point !== fatalPoint) return;
  count += 1;
  if (count === Number(fatalCount)) process.kill(process.pid, 'SIGKILL');
}

const { sendCommand } = Redis.prototype;
Redis.prototype.sendCommand = function (command, ...rest) {
  const isRequest = (start) => command.args.some((arg) => String(arg).startsWith(start));
  if (isRequest('{"lastToken"')) void command.promise.then(() => pass('batchStarted'));
  if (isRequest('{"token"')) pass('batchEnding');
  return sendCommand.call(this, command, ...rest);
};

function passAfterSending(prototype, method, point) {
  const original = prototype[method];
  prototype[method] = function (...args) {
    const reply = original.apply(this, args);
    // The request is then on its way, so the cluster may or may not act on it.
    setImmediate(pass, point);
    return reply;
  };
}

passAfterSending(SynodClient.prototype, 'submitBatch', 'submitBatch');
passAfterSending(SynodClient.prototype, 'cancel', 'cancel');
const client = new SynodClient();
passAfterSending(Object.getPrototypeOf(client.bulk), 'cancel', 'bulkCancel');
client.close();
