import { COMPARISON_SIGNS, isOrdering, literalOf } from '../../model/records/workflows/comparison.js';
import { parseComparison, parseResultPath } from '../../model/records/workflows/conditions.js';
import type { Comparison, Condition } from '../../model/records/workflows/conditions.js';
import { isDecimal } from '../../model/records/workflows/decimals.js';
import { excerpt } from '../../model/records/workflows/result-values.js';

// The grammar of `when`:
//
//   or         = and { "or" and }
//   and        = operand { "and" operand }
//   operand    = "not" operand | "(" or ")" | comparison
//   comparison = path sign literal
//
// No word is reserved. Position decides whether `and`, `or` and `not` are operators, step names or literals.

export const MAX_CONDITION_CHARACTERS = 2_048;
/** Each comparison reads a result, so this limit bounds the time that deciding one step takes. */
const MAX_COMPARISONS = 32;
/** How deeply parentheses and `not` may be nested. */
const MAX_DEPTH = 16;

/** Matches a quoted text, a sign, a word or any other single character. */
const TOKEN = new RegExp(`"[^"]*"|'[^']*'|${COMPARISON_SIGNS}|&&|\\|\\||(?:[^\\s"'=<>&|()!]|!(?!=))+|\\S`, 'g');
const SIGN = new RegExp(`^(?:${COMPARISON_SIGNS})$`);

/** What to write in place of a token that people know from other languages. */
const ADVICE: readonly (readonly [token: RegExp, advice: string])[] = [
  [/^(?:&&?|AND)$/, 'write "and"'],
  [/^(?:\|\|?|OR)$/, 'write "or"'],
  [/^(?:!(?!=).*|NOT)$/, 'write "not"'],
  [/^["']$/, 'close the quote'],
];

const NO_PATTERNS = "there are no patterns, so match the text in a step, and compare that step's result";
const NO_SECOND_PATH =
  "the right side is never a path, so compare the two values in a step, and read that step's result";

/** A parsed condition, or a sentence that says what is wrong with the text and how to fix it. */
export type ParsedCondition = Condition | { readonly kind: 'invalid'; readonly problem: string };

/** Parses a step's `when`. The caller limits the text to {@link MAX_CONDITION_CHARACTERS}. */
export function parseCondition(text: string): ParsedCondition {
  // The unquoted literal of a lone comparison may contain parentheses, as in `a == f(x)`.
  const comparison = parseComparison(text);
  if (comparison !== undefined) return comparison;
  try {
    return new ConditionParser(text).parse();
  } catch (error) {
    if (error instanceof ConditionSyntaxError) return { kind: 'invalid', problem: error.message };
    throw error;
  }
}

class ConditionSyntaxError extends Error {}

class ConditionParser {
  private readonly tokens: readonly string[];
  private position = 0;
  private comparisonCount = 0;

  constructor(text: string) {
    this.tokens = text.match(TOKEN) ?? [];
  }

  parse(): Condition {
    const condition = this.or(0);
    if (this.peek() === ')') throw new ConditionSyntaxError('has a ")" without a "(": remove it, or add the "("');
    if (this.peek() !== '') throw this.expected('"and" or "or"', 'put text with spaces or parentheses in quotes');
    return condition;
  }

  private or(depth: number): Condition {
    return this.series('or', () => this.series('and', () => this.operand(depth)));
  }

  private series(kind: 'and' | 'or', parseOperand: () => Condition): Condition {
    const first = parseOperand();
    const operands = [first];
    while (this.skip(kind)) operands.push(parseOperand());
    return operands.length === 1 ? first : { kind, operands };
  }

  private operand(depth: number): Condition {
    if (depth > MAX_DEPTH) {
      throw new ConditionSyntaxError(`is nested more than ${MAX_DEPTH} levels deep: compute the answer in a step`);
    }
    const isStepName = SIGN.test(this.peek(1));
    if (!isStepName && this.skip('not')) return { kind: 'not', operand: this.operand(depth + 1) };
    if (!this.skip('(')) return this.comparison();
    const inner = this.or(depth + 1);
    if (!this.skip(')'))
      throw this.expected('"and", "or" or ")"', 'close each "(", and put text with spaces in quotes');
    return inner;
  }

  private comparison(): Comparison {
    this.comparisonCount += 1;
    if (this.comparisonCount > MAX_COMPARISONS) {
      throw new ConditionSyntaxError(`has more than ${MAX_COMPARISONS} comparisons: compute the answer in a step`);
    }

    const path = parseResultPath(this.peek());
    if (path === undefined) throw this.expected('a result', 'write a comparison such as "extract.rows > 0"');
    const left = this.take();

    if (!SIGN.test(this.peek())) {
      throw this.expected('==, !=, <, <=, > or >=', 'write a comparison such as "extract.ok == true"');
    }
    const sign = this.take();

    const literal = ['(', ')'].includes(this.peek()) ? undefined : literalOf(this.peek());
    if (literal === undefined) throw this.expected('a value', 'write a number, a word or a text in quotes');
    if (isOrdering(sign) && !isDecimal(literal)) {
      const isPath = (parseResultPath(this.peek())?.path.length ?? 0) > 0;
      throw this.expected('a number', isPath ? NO_SECOND_PATH : 'compare text with == or !=');
    }
    const right = this.take();

    return {
      kind: 'comparison',
      ...path,
      sign,
      literal,
      isQuoted: literal !== right,
      text: `${left} ${sign} ${right}`,
    };
  }

  /** Returns a token without consuming it, or an empty string at the end of the text. */
  private peek(ahead = 0): string {
    return this.tokens[this.position + ahead] ?? '';
  }

  private take(): string {
    const token = this.peek();
    this.position += 1;
    return token;
  }

  /** Consumes the next token if it is `token`, and returns whether it was. */
  private skip(token: string): boolean {
    if (this.peek() !== token) return false;
    this.position += 1;
    return true;
  }

  private expected(wanted: string, generalAdvice: string): ConditionSyntaxError {
    const token = this.peek();
    const before = this.tokens.slice(Math.max(0, this.position - 3), this.position).join(' ');
    const place = before === '' ? 'at its start' : `after \`${excerpt(before)}\``;
    const found = token === '' ? 'but ends there' : `not \`${excerpt(token)}\``;
    const isMatch = token.startsWith('!~') || / = ~$/.test(before);
    const advice = isMatch ? NO_PATTERNS : (ADVICE.find(([pattern]) => pattern.test(token))?.[1] ?? generalAdvice);
    return new ConditionSyntaxError(`needs ${wanted} ${place}, ${found}: ${advice}`);
  }
}
