import { Badge } from '../components/marks.js';
import { isPaused, type Pause } from './pause.js';

export function PauseBadge({ pause }: { pause: Pause }) {
  return <Badge word={isPaused(pause) ? 'paused' : 'active'} />;
}
