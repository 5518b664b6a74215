import { transform } from 'esbuild';
import { quantityHandler } from './shop.mjs';

export const esbuildHandlers = [
  // esbuild starts its helper process on first use, and keeps it.
  quantityHandler('esbuild.transform', async (text) => {
    const { code } = await transform(text, { loader: 'json' });
    return Number(/-?\d+/.exec(code));
  }),
];
