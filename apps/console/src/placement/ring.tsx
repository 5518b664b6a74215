import type { Placement } from '../api/types.js';
import { percent } from '../text/format.js';

const RADIUS = 84;
const MOST_NAMED = 12;
/**
 * The difference in hue, in degrees, between consecutive workers' colours. The golden angle keeps the colours distinct
 * for any number of workers.
 */
const GOLDEN_ANGLE = 137.5;

function pointAt(place: number): string {
  const angle = 2 * Math.PI * place;
  return `${(RADIUS * Math.sin(angle)).toFixed(2)} ${(-RADIUS * Math.cos(angle)).toFixed(2)}`;
}

/**
 * Draws the hash ring with one colour per worker. The arcs of `owner`, the worker that gets the job's placement key,
 * are highlighted.
 */
export function Ring({ ringOwners, keyPlace, owner }: Placement) {
  const { length } = ringOwners;
  if (length === 0) return <p class="empty">No worker is online, so the ring is empty.</p>;
  const owners = [...new Set(ringOwners)].sort().map((id, index) => {
    const places = ringOwners.flatMap((it, at) => (it === id ? [at] : []));
    const arcs = places.map(
      (at) => `${ringOwners[at - 1] === id ? '' : `M${pointAt(at / length)}`}L${pointAt((at + 1) / length)}`,
    );
    return {
      id,
      share: places.length / length,
      arcs: arcs.join(''),
      colour: `oklch(68% 0.12 ${265 + index * GOLDEN_ANGLE})`,
    };
  });
  return (
    <>
      <svg
        class="ring"
        viewBox="-110 -110 220 220"
        role="img"
        aria-label={`The key lies at ${percent(keyPlace)} of the ring`}
      >
        {owners.map(({ id, arcs, colour }) => (
          <path key={id} d={arcs} fill="none" stroke={colour} stroke-width="20" opacity={id === owner ? 1 : 0.55}>
            <title>{id}</title>
          </path>
        ))}
        <g style={{ rotate: `${keyPlace}turn` }}>
          <path d="M0 -56V-102" stroke="currentColor" />
          <circle cy="-103" r="4" />
        </g>
        <text y="-8" font-size="8">
          Owner
        </text>
        <text y="10" font-size="13" font-weight="600">
          {owner.length > 13 ? `${owner.slice(0, 12)}…` : owner || 'nobody'}
        </text>
      </svg>
      <p class="row legend centred">
        {owners.slice(0, MOST_NAMED).map(({ id, share, colour }) => (
          <span key={id}>
            <i class="dot" style={{ background: colour }} /> {id}: about {Math.round(100 * share)} %
          </span>
        ))}
        {owners.length > MOST_NAMED && 'and others'}
      </p>
    </>
  );
}
