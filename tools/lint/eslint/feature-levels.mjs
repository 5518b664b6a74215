// An ESLint rule that keeps conditions on old feature levels inside the state machine and the migrations. A coordinator
// serves only from MIN_SERVING_LEVEL, so anywhere else such a condition is always true or always false.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../lib/workspace.mjs';

const SOURCE = readFileSync(join(ROOT, 'libs/jobs/src/model/records/feature-levels.ts'), 'utf8');
const DECLARATIONS = [...SOURCE.matchAll(/^export const (\w+_LEVEL) = (\d+);$/gm)];
const LEVELS = new Map(DECLARATIONS.map(([, name, level]) => [name, Number(level)]));
const ALLOWED_NAMES = new Set(['FIRST_FEATURE_LEVEL', 'MIN_SERVING_LEVEL']);
const COMPARISONS = new Set(['<', '<=', '>', '>=', '===', '!==']);

function isOldLevel(value) {
  return (
    typeof value === 'number' && value >= LEVELS.get('FIRST_FEATURE_LEVEL') && value <= LEVELS.get('MIN_SERVING_LEVEL')
  );
}

export const noOldLevels = {
  meta: {
    type: 'problem',
    schema: [],
    messages: {
      oldLevel:
        '{{text}} names an old feature level. A coordinator serves only from MIN_SERVING_LEVEL: delete the condition.',
    },
  },
  create(context) {
    const textOf = (node) => context.sourceCode.getText(node);
    const report = (node) => context.report({ node, messageId: 'oldLevel', data: { text: textOf(node) } });
    const isFeatureLevel = (node) => /(featureLevel|^level)(\(.*\))?$/i.test(textOf(node));
    return {
      Identifier(node) {
        if (isOldLevel(LEVELS.get(node.name)) && !ALLOWED_NAMES.has(node.name)) report(node);
      },
      'VariableDeclarator[id.name=/_LEVEL$/]'(node) {
        if (isOldLevel(node.init?.value)) report(node);
      },
      BinaryExpression(node) {
        const sides = [node.left, node.right];
        const isOld = sides.some(({ value }) => isOldLevel(value));
        if (isOld && COMPARISONS.has(node.operator) && sides.some(isFeatureLevel)) report(node);
      },
    };
  },
};
