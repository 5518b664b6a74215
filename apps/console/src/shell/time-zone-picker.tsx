import { useMemo, useState } from 'preact/hooks';
import { Dialog, DialogButton } from '../components/dialog.js';
import { Select } from '../components/fields.js';
import { Icon } from '../components/icon.js';
import { chosenZone, isTimeZone, ownZone, timeZone } from '../text/time-zone.js';
import { remember } from './preferences.js';

export function rememberTimeZone(): void {
  remember('synod-time-zone', chosenZone, isTimeZone);
}

/** The header button that names the page's time zone and lets the user change it. */
export function TimeZonePicker() {
  const zone = timeZone.value.replaceAll('_', ' ');
  // A phone has room only for the city.
  const cityAt = zone.lastIndexOf('/') + 1;
  return (
    <DialogButton class="small zone" dialog={<TimeZoneDialog />}>
      <Icon name="clock" />
      <span class="unseen">Times are in </span>
      <span>
        <span class="zone-area">{zone.slice(0, cityAt)}</span>
        {zone.slice(cityAt)}
      </span>
    </DialogButton>
  );
}

function TimeZoneDialog() {
  const [zone, setZone] = useState(chosenZone.peek() ?? '');
  const options = useMemo(() => {
    const names = ['UTC', ...Intl.supportedValuesOf('timeZone')];
    return {
      '': `This browser’s (${ownZone()})`,
      ...Object.fromEntries(names.map((name) => [name, name.replaceAll('_', ' ')])),
    };
  }, []);
  const save = () => {
    chosenZone.value = zone || undefined;
    return Promise.resolve();
  };
  return (
    <Dialog title="Time zone" confirm="Use this zone" run={save}>
      <Select label="Show times in" options={options} value={zone} set={setZone} />
      <p class="muted">This applies to all pages in this browser. It doesn’t change when schedules run.</p>
    </Dialog>
  );
}
