// Command-line parsing for the npm scripts.

/** Returns the value of the last `--name VALUE` or `--name=VALUE` in `args`, or undefined if there is none. */
export function optionValue(args, name) {
  let value;
  args.forEach((arg, index) => {
    if (arg === `--${name}`) value = args[index + 1];
    else if (arg.startsWith(`--${name}=`)) value = arg.slice(name.length + 3);
  });
  return value;
}
