import { useEffect, useState } from 'preact/hooks';
import { isLocalPage } from '../api/coordinators.js';
import { notSignedOutAt, signIn } from '../api/session.js';
import { Action, useWork } from '../components/action.js';
import { Copyable } from '../components/copyable.js';
import { Field, Form } from '../components/fields.js';
import { Failure, Page } from '../components/layout.js';
import { Brand } from './frame.js';
import { beginSignIn, isFinishing, listProviders, refusal } from './single-sign-on.js';

/** The HTTP ports of a local cluster that the command line finds without `--address`. */
const DEFAULT_PORTS = ['7501', '7502', '7503'];

function LocalLinkHint() {
  const address = DEFAULT_PORTS.includes(location.port) ? '' : ` --address ${location.host}`;
  return (
    <div class="card stack">
      <p>
        If you started this cluster with <code class="whole">npm start</code> or <code class="whole">synod dev</code>,
        open the link that it printed. This command prints the link again:
      </p>
      <Copyable text={`npx --no-install synod token print --link${address}`} />
      <p>
        If <code class="whole">synod</code> is on your PATH, leave out <code class="whole">npx --no-install</code>.
      </p>
    </div>
  );
}

export function SignIn() {
  const [token, setToken] = useState('');
  const { start, isBusy, error } = useWork(() => {
    refusal.value = undefined;
    return signIn(token.trim());
  });
  const [providers, setProviders] = useState<readonly string[]>([]);
  // If the providers can't be listed, the form for a token still works.
  useEffect(() => void listProviders().then(setProviders, () => undefined), []);
  if (isFinishing.value) {
    return (
      <main class="sign-in">
        <Brand />
        <p role="status">Signing in…</p>
      </main>
    );
  }
  return (
    <main class="sign-in">
      <Brand />
      <Page title="Sign in">
        <Failure text={refusal.value} />
        {providers.length > 0 && (
          <div class="card stack">
            {providers.map((name) => (
              <Action key={name} class="primary" run={() => beginSignIn(name)}>
                Sign in with {name}
              </Action>
            ))}
          </div>
        )}
        {isLocalPage && <LocalLinkHint />}
        <Form class="card stack" submit={start}>
          <Field label="Token" type="password" required value={token} set={setToken} />
          <Failure text={error} />
          <button class={providers.length > 0 ? undefined : 'primary'} aria-disabled={isBusy}>
            Sign in
          </button>
          <p class="muted">
            An admin makes one with <code class="whole">synod token create --role reader</code>.
          </p>
        </Form>
        {notSignedOutAt.value.length > 0 && (
          <p class="note warn">
            No answer from {notSignedOutAt.value.join(', ')}: you may still be signed in there. Clear this browser’s
            cookies, or revoke the token.
          </p>
        )}
      </Page>
    </main>
  );
}
