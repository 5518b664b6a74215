import type { ComponentChildren as Children } from 'preact';
import { useState } from 'preact/hooks';
import { messageOf } from '../api/problem.js';
import { showToast } from './toast.js';

/** An asynchronous user action. If it resolves to a string, that string is shown as a toast. */
export type Work = () => Promise<unknown>;

/** Runs an action and tracks its busy and error state. Further clicks are ignored while it runs. */
export function useWork(work: Work) {
  const [state, setState] = useState<{ isBusy: boolean; error?: string }>({ isBusy: false });
  const run = async () => {
    setState({ isBusy: true });
    try {
      const outcome = await work();
      if (typeof outcome === 'string') showToast(outcome);
      setState({ isBusy: false });
    } catch (error) {
      setState({ isBusy: false, error: messageOf(error) });
    }
  };
  return { ...state, start: () => void (state.isBusy || run()) };
}

/**
 * A button that runs an action without asking for confirmation. While the action runs, the button has `aria-disabled`
 * set. The `disabled` attribute isn't used, because a disabled button loses the keyboard focus.
 */
export function Action({ run, ...others }: { run: Work; class?: string | undefined; children: Children }) {
  const { start, isBusy } = useWork(() => run().catch((error: unknown) => showToast(messageOf(error), 'bad')));
  return <button {...others} type="button" aria-disabled={isBusy} onClick={start} />;
}
