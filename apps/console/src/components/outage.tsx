import { createContext, type ComponentChildren as Children } from 'preact';
import { useContext } from 'preact/hooks';
import { isCutOff } from '../api/coordinators.js';

/** True while the cluster can't serve requests, as after the loss of its quorum. */
export const IsClusterDown = createContext(false);

/** Warns that the cluster is unavailable, or that no coordinator answers. `children` are links that follow the text. */
export function Outage({ children }: { children?: Children }) {
  if (!useContext(IsClusterDown) && !isCutOff.value) return null;
  return (
    <p class="note bad row outage" role="alert">
      {isCutOff.value
        ? 'No coordinator answers, so what you see may be old. The page keeps trying.'
        : 'The cluster is unavailable, so what you see may be old, and nothing can be changed.'}
      {children}
    </p>
  );
}
