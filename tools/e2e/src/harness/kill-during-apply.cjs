// Preloaded into `synod apply`. As soon as the command has reported the change named in KILL_AFTER, and before it can
// send the next one, this kills the processes in KILL_PIDS. The pid `self` is the command's own.
const { KILL_AFTER, KILL_PIDS } = process.env;
const write = process.stderr.write.bind(process.stderr);

process.stderr.write = (text, ...rest) => {
  const result = write(text, ...rest);
  if (String(text).includes(KILL_AFTER)) {
    for (const pid of KILL_PIDS.split(',')) process.kill(pid === 'self' ? process.pid : Number(pid), 'SIGKILL');
  }
  return result;
};
