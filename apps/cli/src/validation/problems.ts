/** Something that is wrong in a job file. */
export interface Problem {
  readonly file: string;
  /** Undefined if the problem concerns the whole file. */
  readonly line: number | undefined;
  /** One line for the user, which begins with the location. */
  readonly message: string;
}

/** Creates a problem from a message that begins with its location, such as `jobs.yaml:7: job 2`. */
export function problemIn(file: string, message: string): Problem {
  const line = message.startsWith(file) ? /^:(\d+)/.exec(message.slice(file.length))?.[1] : undefined;
  return { file, line: line === undefined ? undefined : Number(line), message };
}

/** Sorts problems by the position of their file in `files`, and then by line. */
export function inOrder(problems: readonly Problem[], files: readonly string[]): Problem[] {
  return [...problems].sort(
    (one, other) => files.indexOf(one.file) - files.indexOf(other.file) || (one.line ?? 0) - (other.line ?? 0),
  );
}
