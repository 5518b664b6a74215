import { useState } from 'preact/hooks';
import { notSignedOutAt, signIn } from '../api/session.js';
import { useWork } from '../components/action.js';
import { Field, Form } from '../components/fields.js';
import { Failure, Page } from '../components/layout.js';
import { Brand } from './frame.js';

export function SignIn() {
  const [token, setToken] = useState('');
  const { start, isBusy, error } = useWork(() => signIn(token.trim()));
  return (
    <main class="sign-in">
      <Brand />
      <Page title="Sign in">
        <Form class="card stack" submit={start}>
          <Field label="Token" type="password" required value={token} set={setToken} />
          <Failure text={error} />
          <button class="primary" aria-disabled={isBusy}>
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
