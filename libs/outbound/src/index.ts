export { hostOf } from './host-list.js';
export { proxyLogins, proxyLoginsIn } from './logins.js';
export { PROXY_OPTIONS, proxySettings } from './options.js';
export { ProxyError } from './proxy-error.js';
export { refuseUpgrade, requestThrough } from './request.js';
export { proxyFor, routeNote } from './route.js';
export type { ProxySettings } from './route.js';
