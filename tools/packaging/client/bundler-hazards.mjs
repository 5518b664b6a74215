/** What bundlers rewrite or can't follow, or what stops working when a CommonJS file becomes part of an ES module. */
const HAZARDS = {
  'an AMD or UMD branch': /\bdefine\.amd\b|\btypeof (define|module|exports|require)\d*\b/,
  'a path of the file itself': /\b__dirname\b|\b__filename\b|\bimport\.meta\b/,
  // No bundler follows `process.getBuiltinModule`, so the `require` that comes from it stays Node's own.
  'a module that is chosen at run time':
    /(?<![\w$.])(require|import)\((?!["'][^"']+["']\))|\brequire\.\w|(?<!getBuiltinModule\("node:module"\)\.)\bcreateRequire\b/,
  'a call of eval': /\beval\(/,
};

/** Describes each line of JavaScript that a bundler would misread. */
export function bundlerHazardsIn(code) {
  return code.split('\n').flatMap((line, index) =>
    Object.entries(HAZARDS)
      .filter(([, pattern]) => pattern.test(line))
      .map(([hazard]) => `line ${index + 1} has ${hazard}: ${line.trim().slice(0, 120)}`),
  );
}
