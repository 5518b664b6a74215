import type { ComponentChildren as Children } from 'preact';
import { useState } from 'preact/hooks';
import { messageOf } from '../api/problem.js';
import { tell } from './toast.js';

/** A text that it resolves with is told to the reader. */
export type Work = () => Promise<unknown>;

/** Work that a second click doesn't start again while it runs. */
export function useWork(work: Work) {
  const [state, setState] = useState<{ isBusy: boolean; error?: string }>({ isBusy: false });
  const run = async () => {
    setState({ isBusy: true });
    try {
      const outcome = await work();
      if (typeof outcome === 'string') tell(outcome);
      setState({ isBusy: false });
    } catch (error) {
      setState({ isBusy: false, error: messageOf(error) });
    }
  };
  return { ...state, start: () => void (state.isBusy || run()) };
}

/** A button that does its work without asking. While busy it keeps the focus, which `disabled` would drop. */
export function Action({ run, ...others }: { run: Work; class?: string | undefined; children: Children }) {
  const { start, isBusy } = useWork(() => run().catch((error: unknown) => tell(messageOf(error), 'bad')));
  return <button {...others} type="button" aria-disabled={isBusy} onClick={start} />;
}
