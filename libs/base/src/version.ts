/** The version of all Synod programs and packages. `npm run sync` writes it into each `package.json`. */
export const VERSION = '0.9.0';
