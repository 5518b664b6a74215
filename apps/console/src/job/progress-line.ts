export interface ReportedProgress {
  readonly percent: number;
  readonly text: string;
}

/** The line that commands print, and that the client libraries print for handlers: `[progress 40%] 4 of 10 files`. */
const LINE = /^\[progress (\d{1,3}(?:\.\d+)?)%\](?: (.*))?$/;
/** The JSON value that may follow the text. It is meant for programs. */
const VALUE = / \t\[value\] [^\t]+$/;

/** Returns the last progress that these lines of output report, if any. */
export function lastProgress(lines: readonly string[]): ReportedProgress | undefined {
  return lines
    .map((line) => {
      const [, percent, text = ''] = LINE.exec(line.replace(VALUE, '')) ?? [];
      return { percent: Number(percent), text };
    })
    .findLast(({ percent }) => percent <= 100);
}
