// VitePress's settings. build.mjs runs VitePress, and passes what differs between builds in SYNOD_SITE.
import { join, relative } from 'node:path';
import { LICENCES_FILE, licencesOf } from '../../build/licences.mjs';
import { VERSION } from '../../lib/version.mjs';
import { ROOT } from '../../lib/workspace.mjs';
import { githubMarkdown, slugify } from '../markdown.mjs';
import { API_REFERENCES, apiLinkOf, SITE_TOOLS, STAGED_PAGES, urlOf } from '../pages.mjs';
import { searchSettings } from '../search.mjs';
import { sidebar } from '../sidebar.mjs';

const { base, outDir, sourceUrl } = JSON.parse(process.env.SYNOD_SITE);

/** A plugin for Vite that writes the notices of the packages in the browser's bundle. */
const licences = {
  name: 'licences',
  apply: (_config, { isSsrBuild }) => !isSsrBuild,
  generateBundle(_options, bundle) {
    const modules = Object.values(bundle).flatMap((file) => Object.entries(file.modules ?? {}));
    const inputs = modules
      .filter(([path]) => path.startsWith(ROOT))
      .map(([path, { renderedLength }]) => [relative(ROOT, path), { bytesInOutput: renderedLength }]);
    const source = licencesOf({ outputs: { site: { inputs: Object.fromEntries(inputs) } } });
    this.emitFile({ type: 'asset', fileName: LICENCES_FILE, source });
  },
};

export default {
  title: 'Synod',
  description: 'The manual of Synod, a highly available job scheduler.',
  base,
  outDir,
  srcDir: STAGED_PAGES,
  cacheDir: join(SITE_TOOLS, 'dist/cache'),
  // Otherwise every page has a copy of the sidebar's data and of all pages' hashes.
  metaChunk: true,
  ignoreDeadLinks: 'localhostLinks',
  head: [['link', { rel: 'icon', href: `${base}icon.svg` }]],
  markdown: {
    anchor: { slugify },
    attrs: { disable: true },
    config: (md) => githubMarkdown(md, { base, sourceUrl }),
  },
  vite: { plugins: [licences] },
  themeConfig: {
    nav: [
      { text: 'Overview', link: urlOf('README.md') },
      ...Object.values(API_REFERENCES).map(({ entryPoint }) => apiLinkOf(entryPoint)),
      { text: VERSION, link: urlOf('CHANGELOG.md') },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: searchSettings(base),
  },
};
