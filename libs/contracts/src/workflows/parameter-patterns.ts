import { RE2JS, RE2JSException } from 're2js';

// The coordinator matches callers' values against these patterns. JavaScript's own regular expressions backtrack, so a
// short value could block it for hours. RE2 takes time linear in the length of the value (ADR 0028).

/**
 * The most instructions in a compiled pattern. Matching takes at most this many steps for each character, and a counted
 * repetition such as `{1,255}` takes two instructions for each round.
 */
const MAX_INSTRUCTIONS = 2_000;
const MAX_KEPT_PATTERNS = 64;

const compiled = new Map<string, RE2JS>();

/** Says why the text can't be a parameter's pattern. Returns undefined if it can. */
export function patternProblem(pattern: string): string | undefined {
  try {
    compile(pattern);
    return undefined;
  } catch (error) {
    if (error instanceof PatternTooLargeError) return 'is too complex: use smaller counts in {…}, or + and *';
    if (!(error instanceof RE2JSException)) throw error;
    return `is not a regular expression of RE2, which has no back-references or look-around: ${error.message}`;
  }
}

/** Whether the whole value matches a pattern that has no {@link patternProblem}. */
export function matchesPattern(pattern: string, value: string): boolean {
  return compile(pattern).matches(value);
}

class PatternTooLargeError extends Error {}

function compile(pattern: string): RE2JS {
  const known = compiled.get(pattern);
  if (known !== undefined) return known;
  const expression = RE2JS.compile(pattern);
  if (expression.programSize() > MAX_INSTRUCTIONS) throw new PatternTooLargeError();
  if (compiled.size >= MAX_KEPT_PATTERNS) compiled.clear();
  compiled.set(pattern, expression);
  return expression;
}
