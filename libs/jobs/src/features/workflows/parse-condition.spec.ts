import { pathText } from '../../model/records/workflows/conditions.js';
import { parseCondition } from './parse-condition.js';
import type { ParsedCondition } from './parse-condition.js';

function structureOf(condition: ParsedCondition): string {
  if (condition.kind === 'invalid') return condition.problem;
  if (condition.kind === 'comparison') return `${pathText(condition)}${condition.sign}<${condition.literal}>`;
  const operands = condition.kind === 'not' ? [condition.operand] : condition.operands;
  return `${condition.kind}[${operands.map(structureOf).join(', ')}]`;
}

it.each([
  ['a.rows > 0 and not a.dry == true', 'and[a.rows><0>, not[a.dry==<true>]]'],
  ['a == 1 or b == 2 and c == 3', 'or[a==<1>, and[b==<2>, c==<3>]]'],
  ['(a==1 or b!=2)and not(c<=-3e2)', 'and[or[a==<1>, b!=<2>], not[c<=<-3e2>]]'],
  ['not a == 1 and b == 2', 'and[not[a==<1>], b==<2>]'],
  ['a == "x and (y" or\n  a == \'"\'', 'or[a==<x and (y>, a==<">]'],
  ['not not == not and and.or == or', 'and[not[not==<not>], and.or==<or>]'],
  ['a == hi! or a == ""', 'or[a==<hi!>, a==<>]'],
])('%j is parsed as %s', (text, structure) => {
  expect(structureOf(parseCondition(text))).toBe(structure);
});

it.each([
  ['not == 1', 'not==<1>'],
  ['and.or != not', 'and.or!=<not>'],
  ['a == and', 'a==<and>'],
  ['a == f(x)', 'a==<f(x)>'],
  ['a = :)', 'a=<:)>'],
  ['a == "b or c == d"', 'a==<b or c == d>'],
  [' a>="5" ', 'a>=<5>'],
])('%j, which version 0.2 accepted, is still one comparison', (text, structure) => {
  expect(structureOf(parseCondition(text))).toBe(structure);
});

it.each([
  ['a == 1 && b == 2', 'after `a == 1`, not `&&`: write "and"'],
  ['a == 1 || b == 2', 'write "or"'],
  ['a == 1 AND b == 2', 'write "and"'],
  ['!a.ok == true', 'write "not"'],
  ['a == 1 and', 'needs a result after `== 1 and`, but ends there'],
  ['a.ok and b.ok', '"extract.ok == true"'],
  ['(a == 1 or b == 2', 'close each "("'],
  ['a == 1 or b == 2)', 'has a ")" without a "("'],
  ['a == two words', 'in quotes'],
  ['a == "open', 'close the quote'],
  ['a > many', 'needs a number'],
  ['(a == )', 'needs a value'],
  ['  ', 'needs a result at its start'],
])('%j is refused with: %s', (text, problem) => {
  expect(structureOf(parseCondition(text))).toContain(problem);
});

it('nesting and the number of comparisons are bounded', () => {
  const nested = (depth: number) => `${'('.repeat(depth)}a == 1${')'.repeat(depth)}`;
  const chain = (length: number) => Array.from({ length }, () => 'a == 1').join(' or ');
  expect(parseCondition(nested(16)).kind).toBe('comparison');
  expect(structureOf(parseCondition(nested(17)))).toContain('more than 16 levels');
  expect(structureOf(parseCondition(`${'not '.repeat(500)}a == 1`))).toContain('more than 16 levels');
  expect(parseCondition(chain(32)).kind).toBe('or');
  expect(structureOf(parseCondition(chain(33)))).toContain('more than 32 comparisons');
});
