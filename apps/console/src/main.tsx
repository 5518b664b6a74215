import { render } from 'preact';
import { followChanges } from './live/changes.js';
import { App } from './shell/app.js';
import { keepFocus } from './shell/keep-focus.js';
import { followLinks } from './shell/router.js';
import { followSignInLinks } from './shell/sign-in-link.js';
import { finishSignIn } from './shell/single-sign-on.js';
import { followTheme } from './shell/theme.js';
import { rememberTimeZone } from './shell/time-zone-picker.js';

void finishSignIn();
followSignInLinks();
followTheme();
rememberTimeZone();
followLinks();
followChanges();
keepFocus();
render(<App />, document.body.appendChild(document.createElement('div')));
