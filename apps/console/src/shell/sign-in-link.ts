// Signs the owner of a local cluster in with the link that `synod dev` prints. The token is in the link's fragment.
import { isLocalPage } from '../api/coordinators.js';
import { messageOf, Problem } from '../api/problem.js';
import { needsToken } from '../api/requests.js';
import { signIn } from '../api/session.js';
import { address, replaceAddress } from './router.js';
import { isFinishing, refusal } from './single-sign-on.js';

const OUTDATED_LINK = 'This link is no longer valid, because each start of the cluster makes a new one.';

export function followSignInLinks(): void {
  // Elsewhere, a stranger's link could put the stranger's token in place of the user's session.
  if (!isLocalPage) return;
  void signInByLink();
  // A link that is opened in a tab of the console changes only the fragment, and loads no page.
  addEventListener('hashchange', () => void signInByLink());
}

/** The token is gone from the address bar before any request is sent. */
async function signInByLink(): Promise<void> {
  const token = new URLSearchParams(location.hash.slice(1)).get('token');
  if (token === null) return;
  replaceAddress(address.value.pathname + address.value.search);
  refusal.value = undefined;
  needsToken.value = true;
  isFinishing.value = true;
  try {
    await signIn(token);
  } catch (error) {
    refusal.value = error instanceof Problem && error.status === 401 ? OUTDATED_LINK : messageOf(error);
  } finally {
    isFinishing.value = false;
  }
}
