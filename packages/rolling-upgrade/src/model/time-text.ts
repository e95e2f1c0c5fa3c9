/** Formats a duration in milliseconds: `0.3 s`, `40 s`, `1 min 30 s`, `3 h`. Pure. */
export function spanText(ms: number): string {
  const tenths = Math.round(ms / 100);
  if (tenths < 600) return `${String(tenths / 10)} s`;
  const seconds = Math.round(ms / 1_000);
  if (seconds < 3_600) return twoUnits(`${String(Math.floor(seconds / 60))} min`, seconds % 60, 's');
  return twoUnits(`${String(Math.floor(seconds / 3_600))} h`, Math.floor((seconds % 3_600) / 60), 'min');
}

function twoUnits(big: string, small: number, unit: string): string {
  return small === 0 ? big : `${big} ${String(small)} ${unit}`;
}

/** Formats milliseconds as seconds with one decimal: `12.0 s`. Pure. */
export function secondsText(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}

/** Formats the UTC date of a timestamp (ms since the epoch): `2026-01-02`. Pure. */
export function dateText(at: number): string {
  return new Date(at).toISOString().slice(0, 10);
}

/** Formats the UTC time of a timestamp (ms since the epoch): `12:30:00 UTC`. Pure. */
export function clockText(at: number): string {
  return `${new Date(at).toISOString().slice(11, 19)} UTC`;
}

/** Formats the UTC date and time of a timestamp (ms since the epoch): `2026-01-02 12:30:00 UTC`. Pure. */
export function dateTimeText(at: number): string {
  return `${dateText(at)} ${clockText(at)}`;
}
