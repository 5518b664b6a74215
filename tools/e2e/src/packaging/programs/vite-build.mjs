// Bundles bundled.mjs for a server, with its dependencies, into the folder that the first argument names.
import { build } from 'vite';

await build({
  logLevel: 'warn',
  ssr: { noExternal: true },
  build: {
    ssr: 'bundled.mjs',
    minify: true,
    outDir: process.argv[2],
    emptyOutDir: false,
    rolldownOptions: { output: { entryFileNames: 'program.mjs' } },
  },
});
